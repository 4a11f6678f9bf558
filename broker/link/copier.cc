// Follows the metadata.
#include "broker/link/copier.h"

#include <algorithm>
#include <utility>

#include "broker/link/client_settings.h"
#include "common/config/view.h"
#include "services/link/copy_rules.h"

namespace broker::linking {

namespace {

void update_state(LedCopy& led, const metadata::Topic& topic) {
    const bool was_fetching = led.is_fetching();
    const bool new_epoch = std::exchange(led.state_epoch, topic.copy->epoch) != topic.copy->epoch;
    const auto& copied = metadata::copied_partition(topic, led.id.index);
    led.state = topic.copy->state;
    led.failed = copied.failed();
    led.stopped = copied.copied_end >= 0;
    if (led.is_fetching() && (!was_fetching || (new_epoch && led.copy.failure())))
        led.copy.restart();
}

}  // namespace

void Copier::on_image() {
    if (stopped_ || local_.image == image_) return;
    image_ = local_.image;
    if (image_->links().empty() && links_.empty()) return;
    update_links();
    for (const auto& [name, topic] : image_->topics()) {
        if (!metadata::is_read_only_copy(*topic)) continue;
        const auto link = links_.find(topic->copy->link_id);
        if (link == links_.end()) continue;
        Topic& known = link->second.topics[topic->id];
        if (std::exchange(known.metadata, topic) == topic) continue;
        update_topic(link->second, known);
        link->second.changed = true;
    }
    for (auto& [id, link] : links_) {
        if (!std::exchange(link.changed, false)) continue;
        update_source(link);
        report_within(0);
    }
}

/// Also forgets the topics that were deleted, or became writable.
void Copier::update_links() {
    std::erase_if(links_, [this](const auto& entry) {
        const auto current = image_->link(entry.second.metadata->name);
        if (current && current->id == entry.first) return false;
        for (const auto& [id, topic] : entry.second.topics) drop(topic);
        rate_limits_.forget(entry.first);
        return true;
    });
    for (const auto& [name, current] : image_->links()) {
        Link& link = links_[current->id];
        const auto before = std::exchange(link.metadata, current);
        const auto is_gone = [&](const auto& entry) {
            const auto topic = image_->topic(entry.first);
            const bool gone = !topic || !metadata::is_read_only_copy(*topic) ||
                              topic->copy->link_id != link.metadata->id;
            if (gone) drop(entry.second);
            return gone;
        };
        link.changed = std::erase_if(link.topics, is_gone) > 0;
        if (before && before->options == current->options) continue;
        link.source.reset();
        link.source_error.clear();
        const auto settings = config::parse_link_options(current->options);
        if (settings.ok()) link.settings = *settings;
        else link.source_error = base::message(settings.status());
        for (auto& [id, topic] : link.topics) {
            topic.metadata.reset();  // so that it gets the new rules
            for (const auto& led : topic.copies) led->copy.restart();
        }
    }
}

void Copier::update_topic(const Link& link, Topic& topic) {
    const metadata::Topic& current = *topic.metadata;
    const Settings& settings = services_.settings;
    const config::ConfigView configs(*image_, settings.id, settings.static_configs);
    std::map<base::PartitionIndex, std::shared_ptr<LedCopy>> before;
    for (const auto& led : std::exchange(topic.copies, {})) before[led->id.index] = led;
    for (const auto& partition : current.partitions) {
        const base::TopicPartition id{current.id, partition->index};
        if (partition->leader != settings.id || &services_.partitions.home(id) != &local_.shard)
            continue;
        const auto known = before.find(id.index);
        if (known != before.end() && known->second->leader_epoch == partition->leader_epoch) {
            topic.copies.push_back(known->second);
            before.erase(known);
        } else {
            topic.copies.push_back(
                std::make_shared<LedCopy>(LedCopy{.id = id,
                                                  .topic = current.name,
                                                  .leader_epoch = partition->leader_epoch,
                                                  .led_since = local_.shard.now()}));
        }
        LedCopy& led = *topic.copies.back();
        led.copy.set_rules(links::copy_rules(link.settings, current, id.index, configs));
        update_state(led, current);
    }
    for (const auto& [index, led] : before) led->dropped = true;
}

void Copier::update_source(Link& link) {
    LedCopies fetching;
    for (const auto& [id, topic] : link.topics)
        for (const auto& led : topic.copies)
            if (led->is_fetching()) fetching.push_back(led);
    if (fetching.empty()) return link.source.reset();
    if (!link.source && link.source_error.empty()) {
        auto settings = client_settings(services_.settings, *link.metadata, link.settings);
        if (!settings.ok()) link.source_error = base::message(settings.status());
        else
            link.source = std::make_unique<Source>(
                Source::Dependencies{local_.shard, services_.partitions, rate_limits_},
                link.metadata->id, link.settings.max_bytes_per_second,
                peers_.connect_source(local_.shard, *std::move(settings)));
    }
    if (link.source) link.source->assign(std::move(fetching));
}

void Copier::drop(const Topic& topic) {
    for (const auto& led : topic.copies) led->dropped = true;
}

LinkFiguresByName Copier::figures() const {
    LinkFiguresByName figures;
    for (const auto& [id, link] : links_) figures[link.metadata->name] = link.figures;
    return figures;
}

void Copier::stop() {
    stopped_ = true;
    links_.clear();
    report_timer_.reset();
}

}  // namespace broker::linking
