#include "client/consumer/topics.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "client/wire/methods.h"
#include "moldau/error.h"

namespace client {

namespace {

constexpr std::chrono::seconds kMetadataTimeout{30};
/// How long other brokers typically take to learn of a new topic.
constexpr std::chrono::milliseconds kMetadataLag{200};

Request topic_request(const std::string& name) {
    return {.operation = "topic " + name,
            .method = method::metadata,
            .body = metadata_request(name, false)};
}

}  // namespace

Topics::Topics(std::shared_ptr<Links> links, std::shared_ptr<Notifier> notifier)
    : links_(std::move(links)), notifier_(std::move(notifier)) {}

const Topics::Topic& Topics::update(const std::string& name, const Metadata& found) {
    links_->update_brokers(found.brokers);
    auto& topic = topics_[name];
    const bool recreated = topic.id.current() != found.id;
    // A topic never loses partitions, so a response with fewer is stale.
    if (topic.id.update(found.id) && (recreated || found.leaders.size() >= topic.leaders.size()))
        topic.leaders = found.leaders;
    topic.updated_at = monotonic_ms();
    return topic;
}

const Topics::Topic& Topics::get(const std::string& name) {
    return update(name, client::call_and_wait(links_, topic_request(name), read_metadata,
                                              monotonic_after(kMetadataTimeout)));
}

const Topics::Topic* Topics::get_if_exists(const std::string& name) {
    auto request = topic_request(name);
    request.new_topic_timeout = kMetadataLag;
    try {
        return &update(name, client::call_and_wait(links_, std::move(request), read_metadata,
                                                   monotonic_after(kMetadataTimeout)));
    } catch (const moldau::Error& e) {
        if (e.code() != moldau::Error::unknown_topic_or_partition) throw;
        return nullptr;
    }
}

const Topics::Topic* Topics::find(const std::string& name) const {
    const auto known = topics_.find(name);
    return known == topics_.end() || known->second.updated_at == 0 ? nullptr : &known->second;
}

void Topics::refresh(const std::string& name) {
    auto& lookup = lookups_[name];
    if (lookup.call != nullptr) return;
    lookup.call = std::make_unique<RetryingCall>(links_, notifier_, topic_request(name),
                                                 parse_into(lookup.found, read_metadata),
                                                 monotonic_after(kMetadataTimeout));
    lookup.call->poll(monotonic_ms());  // sends the first attempt
}

void Topics::invalidate() {
    lookups_.clear();
    for (auto& [name, topic] : topics_) topic.updated_at = 0;
}

void Topics::invalidate(const std::string& name) {
    lookups_.erase(name);
    if (const auto known = topics_.find(name); known != topics_.end()) known->second.updated_at = 0;
}

base::InstantMs Topics::poll(base::InstantMs now, bool allow_missing) {
    base::InstantMs wake_at = now + 1000;
    for (auto at = lookups_.begin(); at != lookups_.end();) {
        const auto lookup = at++;
        const auto name = lookup->first;
        try {
            if (lookup->second.call->poll(now)) {
                update(name, lookup->second.found);
                lookups_.erase(lookup);
            } else {
                wake_at = std::min(wake_at, lookup->second.call->next_poll_at(now));
            }
        } catch (const moldau::Error& e) {
            lookups_.erase(lookup);
            if (!allow_missing || e.code() != moldau::Error::unknown_topic_or_partition) throw;
        }
    }
    return wake_at;
}

}  // namespace client
