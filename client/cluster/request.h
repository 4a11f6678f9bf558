#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/bytes.h"
#include "base/status.h"
#include "base/time.h"
#include "client/cluster/clock.h"
#include "client/cluster/links.h"
#include "client/cluster/notifier.h"
#include "client/cluster/watchdog.h"
#include "kafka/errors.h"

namespace client {

struct Question {
    std::string task;  // what can't be done without an answer, as errors call it
    const char* method;
    base::Bytes request;
    /// A topic that was just made may be unknown to other brokers for a moment.
    std::chrono::milliseconds new_topic_patience{2000};
};

/// A question that is put to one broker after another, until an answer has no error that passes by
/// itself, or the time is over. For one thread, which looks for the answer: when `bell` has rung,
/// and at look_at().
class Asking {
  public:
    /// Takes over what an answer has; or says why it has nothing.
    using Read = std::function<kafka::Error(base::View)>;
    Asking(std::shared_ptr<Links>, std::shared_ptr<Bell> bell, Question, Read,
           base::InstantMs until);
    /// Waits for gRPC to let go of it, which is soon.
    ~Asking();
    Asking(const Asking&) = delete;

    /// Whether it is answered. Throws moldau::Error, with what could not be done and why, if it
    /// was refused or the time is over.
    bool answered(base::InstantMs now);
    base::InstantMs look_at(base::InstantMs now) const;
    /// Whether a broker that hangs may have it still, and do what it says much later.
    bool lingers() const { return lingers_; }
    /// Returns once it is answered, or throws.
    void wait();

  private:
    class Reply;
    void ask(base::InstantMs now);
    void watch(base::InstantMs now);
    void ask_again(const kafka::Error& why, base::InstantMs now);

    const std::shared_ptr<Links> links_;
    const std::shared_ptr<Bell> bell_;
    const Question question_;
    const Read read_;
    const base::InstantMs began_;
    const base::InstantMs until_;
    std::shared_ptr<Reply> reply_;  // null: none is waited for
    std::shared_ptr<Call> call_;
    base::InstantMs asked_at_ = 0;
    base::InstantMs next_at_ = 0;
    base::InstantMs watch_at_;
    Watchdog watchdog_;
    std::chrono::milliseconds pause_;
    std::optional<kafka::Error> last_;  // why there was no answer
    bool lingers_ = false;
};

/// For an Asking: reads an answer into `out`, which must stay where it is.
template <class Answer>
Asking::Read into(Answer& out, base::Result<Answer> (*read)(base::View)) {
    return [&out, read](base::View reply) -> kafka::Error {
        auto answer = read(reply);
        if (!answer.ok()) return error_of(answer.status());
        auto why = first_error(*answer);
        if (why.code == kafka::ErrorCode::none) out = *std::move(answer);
        return why;
    };
}

/// Asks, and waits for the answer. Throws as an Asking does.
template <class Answer>
Answer ask(std::shared_ptr<Links> links, Question question,
           base::Result<Answer> (*read)(base::View), base::InstantMs until) {
    Answer out;
    Asking(std::move(links), std::make_shared<Bell>(), std::move(question), into(out, read), until)
        .wait();
    return out;
}

}  // namespace client
