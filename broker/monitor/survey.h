#pragma once
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/function.h"
#include "common/io/shard.h"

namespace broker {

/// Asks several threads of this process the same, and waits for none that hangs: whoever has not
/// answered within the patience is left out, and is asked no more until it has. Who asks while a
/// round is on gets its answers. Lives on one shard, which outlives the threads.
template <class Part>
class Survey {
  public:
    struct Thread {
        std::string name;
        std::function<void(base::Function<void()>)> post;  // runs it there
        std::function<Part()> look;                        // runs there
    };
    struct Answer {
        Part part;
        std::chrono::duration<double> lag;  // until the thread turned to the question
    };
    /// By thread; nothing of those that hang.
    using Answers = std::vector<std::optional<Answer>>;
    using Done = base::Function<void(const Answers&)>;

    Survey(io::Shard& here, std::chrono::milliseconds patience, std::vector<Thread> threads)
        : round_(std::make_shared<Round>(here, patience, std::move(threads))) {}
    /// Whoever waits gets what there is. What was asked may still run on its thread.
    ~Survey() { round_->end(); }

    void ask(Done done) {
        round_->waiting.push_back(std::move(done));
        if (round_->waiting.size() == 1) round_->begin();
    }

  private:
    using Clock = std::chrono::steady_clock;

    struct Round : std::enable_shared_from_this<Round> {
        enum State : uint8_t { idle, asked, hangs };

        Round(io::Shard& shard, std::chrono::milliseconds time, std::vector<Thread> all)
            : here(shard), patience(time), threads(std::move(all)), states(threads.size(), idle) {}

        void begin() {
            answers.assign(threads.size(), std::nullopt);
            timer = here.after(patience, [this] { end(); });
            for (size_t i = 0; i < threads.size(); ++i) {
                if (states[i] == hangs) continue;
                states[i] = asked;
                threads[i].post([weak = this->weak_from_this(), &home = here, i, at = Clock::now(),
                                 look = threads[i].look]() mutable {
                    const auto lag = Clock::now() - at;
                    home.post([weak = std::move(weak), i, answer = Answer{look(), lag}]() mutable {
                        if (const auto round = weak.lock()) round->take(i, std::move(answer));
                    });
                });
            }
            end_if_all_answered();
        }

        void take(size_t i, Answer answer) {
            states[i] = idle;
            if (waiting.empty()) return;
            answers[i] = std::move(answer);
            end_if_all_answered();
        }

        void end_if_all_answered() {
            for (const auto state : states)
                if (state == asked) return;
            end();
        }

        void end() {
            timer.reset();
            for (auto& state : states)
                if (state == asked) state = hangs;
            const auto found = std::exchange(answers, {});
            for (auto& done : std::exchange(waiting, {})) done(found);
        }

        io::Shard& here;
        const std::chrono::milliseconds patience;
        std::vector<Thread> threads;
        std::vector<State> states;
        Answers answers;
        std::vector<Done> waiting;
        std::unique_ptr<io::Timer> timer;
    };

    const std::shared_ptr<Round> round_;
};

}  // namespace broker
