#include "client/consumer/topics.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "client/wire/methods.h"
#include "moldau/error.h"

namespace client {

namespace {

constexpr std::chrono::seconds kTopicPatience{30};
/// How long a topic that was just created may be unknown to another broker, as a rule.
constexpr std::chrono::milliseconds kMetadataLag{200};

Question question_of(const std::string& name) {
    return {.task = "topic " + name,
            .method = method::metadata,
            .request = metadata_request(name, false)};
}

}  // namespace

Topics::Topics(std::shared_ptr<Links> links, std::shared_ptr<Bell> bell)
    : links_(std::move(links)), bell_(std::move(bell)) {}

const Topics::Topic& Topics::learn(const std::string& name, const Metadata& found) {
    links_->learn(found.brokers);
    auto& topic = topics_[name];
    const bool other = topic.id.now() != found.id;
    // Of one topic they only get more: who tells of fewer lags behind.
    if (topic.id.learn(found.id) && (other || found.leaders.size() >= topic.leaders.size()))
        topic.leaders = found.leaders;
    topic.asked_at = monotonic_ms();
    return topic;
}

const Topics::Topic& Topics::get(const std::string& name) {
    return learn(name, client::ask(links_, question_of(name), read_metadata,
                                   monotonic_after(kTopicPatience)));
}

const Topics::Topic* Topics::get_if_exists(const std::string& name) {
    auto question = question_of(name);
    question.new_topic_patience = kMetadataLag;
    try {
        return &learn(name, client::ask(links_, std::move(question), read_metadata,
                                        monotonic_after(kTopicPatience)));
    } catch (const moldau::Error& e) {
        if (e.code() != moldau::Error::unknown_topic_or_partition) throw;
        return nullptr;
    }
}

const Topics::Topic* Topics::find(const std::string& name) const {
    const auto known = topics_.find(name);
    return known == topics_.end() || known->second.asked_at == 0 ? nullptr : &known->second;
}

void Topics::look(const std::string& name) {
    auto& looking = looking_[name];
    if (looking.asking != nullptr) return;
    looking.asking = std::make_unique<Asking>(links_, bell_, question_of(name),
                                              into(looking.found, read_metadata),
                                              monotonic_after(kTopicPatience));
    looking.asking->answered(monotonic_ms());  // not yet, but it is asked now
}

void Topics::forget() {
    looking_.clear();
    for (auto& [name, topic] : topics_) topic.asked_at = 0;
}

void Topics::forget(const std::string& name) {
    looking_.erase(name);
    if (const auto known = topics_.find(name); known != topics_.end()) known->second.asked_at = 0;
}

base::InstantMs Topics::follow(base::InstantMs now, bool may_lack) {
    base::InstantMs again = now + 1000;
    for (auto at = looking_.begin(); at != looking_.end();) {
        const auto looking = at++;
        const auto name = looking->first;
        try {
            if (looking->second.asking->answered(now)) {
                learn(name, looking->second.found);
                looking_.erase(looking);
            } else {
                again = std::min(again, looking->second.asking->look_at(now));
            }
        } catch (const moldau::Error& e) {
            looking_.erase(looking);
            if (!may_lack || e.code() != moldau::Error::unknown_topic_or_partition) throw;
        }
    }
    return again;
}

}  // namespace client
