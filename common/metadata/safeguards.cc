#include "common/metadata/safeguards.h"

#include "common/config/shared_options.h"
#include "common/config/view.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace metadata {

namespace {

void encode_options(v1::Safeguards::Options* to, const config::Configs& options) {
    for (const auto& [name, value] : options) {
        auto* option = to->add_options();
        option->set_name(name);
        option->set_value(value);
    }
}

config::Configs decode_options(const v1::Safeguards::Options& from) {
    config::Configs options;
    for (const auto& option : from.options()) options[option.name()] = option.value();
    return options;
}

/// The safest value among the brokers, unless that is the value without any broker's override.
std::optional<std::string> safest_override(const Image& image, const config::SharedOption& option) {
    std::optional<std::string> safest;
    bool all_override = true;
    for (const auto& [id, broker] : image.brokers()) {
        const auto& own = image.broker_configs(id);
        const auto found = own.find(option.name);
        if (found == own.end()) all_override = false;
        else safest = option.safer_value(safest.value_or(found->second), found->second);
    }
    if (!safest || all_override) return safest;
    const config::Configs no_file;
    const auto others =
        config::ConfigView(image, kNoBroker, no_file).broker(option.name).value.value_or("");
    safest = option.safer_value(others, *safest);
    return safest == others ? std::nullopt : safest;
}

}  // namespace

v1::Record safeguards_record(const Safeguards& safeguards) {
    v1::Record record;
    auto* out = record.mutable_safeguards();
    if (safeguards.defaults) encode_options(out->mutable_defaults(), *safeguards.defaults);
    for (const auto& [id, file] : safeguards.files) {
        auto* to = out->add_files();
        to->set_node_id(id.value);
        set(to->mutable_disk(), file.disk);
        to->set_is_broker(file.is_broker);
        encode_options(to->mutable_options(), file.options);
    }
    out->set_max_brokers(static_cast<uint32_t>(safeguards.max_brokers));
    for (const auto& [id, log_dirs] : safeguards.former_log_dirs) {
        auto* to = out->add_former_brokers();
        to->set_broker_id(id.value);
        for (const auto& dir : log_dirs) set(to->add_log_dirs(), dir);
    }
    return record;
}

const Safeguards& Image::safeguards() const {
    static const Safeguards none;
    return safeguards_ ? *safeguards_ : none;
}

size_t Image::broker_count() const { return std::max(brokers_.size(), safeguards().max_brokers); }

base::Status Delta::set_safeguards(const v1::Safeguards& record) {
    auto next = std::make_shared<Safeguards>();
    if (record.has_defaults()) next->defaults = decode_options(record.defaults());
    for (const auto& file : record.files())
        next->files[base::BrokerId{file.node_id()}] = {uuid(file.disk()), file.is_broker(),
                                                       decode_options(file.options())};
    next->max_brokers = record.max_brokers();
    for (const auto& broker : record.former_brokers())
        for (const auto& dir : broker.log_dirs())
            next->former_log_dirs[base::BrokerId{broker.broker_id()}].push_back(uuid(dir));
    next_.safeguards_ = std::move(next);
    return base::ok();
}

void Delta::apply_shared_configs() {
    if (next_.safeguards_ == base_->safeguards_ && brokers_.empty() && broker_configs_.empty())
        return;
    next_.shared_configs_.reset();
    if (const auto& defaults = next_.safeguards().defaults) {
        const auto shared = std::make_shared<config::SharedConfigs>();
        shared->files = *defaults;
        next_.shared_configs_ = shared;  // safest_override() reads its files
        for (const auto& option : config::shared_options())
            if (auto value = safest_override(next_, option))
                shared->overrides.emplace(option.name, *std::move(value));
    }
    note_shared_configs();
}

}  // namespace metadata
