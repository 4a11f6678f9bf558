#include "broker/tiering/backup_source.h"

#include <nlohmann/json.hpp>

#include "broker/tiering/open_store.h"
#include "common/config/bucket_options.h"

namespace broker {

base::Bytes BackupSource::describe(const config::Configs& options,
                                   const std::string& manifest_key) {
    nlohmann::json description{{"manifest", manifest_key}, {"options", nlohmann::json::object()}};
    for (const auto& [name, value] : options)
        if (name.starts_with("bucket.")) description["options"][name] = value;
    const std::string text =
        description.dump(2, ' ', false, nlohmann::json::error_handler_t::replace);
    const base::View bytes = base::as_bytes(text);
    return {bytes.begin(), bytes.end()};
}

base::Status BackupSource::open(base::Result<base::Bytes> description) {
    RETURN_IF_ERROR(description.status());
    RETURN_IF_ERROR(keys_.open(*description, {description_key}));
    auto json =
        nlohmann::json::parse(base::as_text(*description), nullptr, /*allow_exceptions=*/false);
    if (!json.is_object() || !json["manifest"].is_string())
        return base::data_loss("it is malformed");
    config::Configs options;
    for (const auto& [name, value] : json["options"].items())
        if (value.is_string()) options[name] = value.get<std::string>();
    const std::lock_guard lock(mutex_);
    if (is_stopped_) return base::unavailable("the broker is stopping");
    if (opened_) return base::ok();
    ASSIGN_OR_RETURN(auto store, open_object_store(options, threads_));
    opened_ = std::make_unique<Opened>(
        Opened{std::move(store), options[config::bucket_url], json["manifest"].get<std::string>()});
    return base::ok();
}

const BackupSource::Opened* BackupSource::opened() {
    const std::lock_guard lock(mutex_);
    return opened_.get();
}

void BackupSource::get(const std::string& key, io::object::Range range, Done done) {
    if (const Opened* source = opened()) return get_from(*source, key, range, std::move(done));
    own_.get(description_key, std::nullopt,
             [this, key, range, done = std::move(done)](auto description) mutable {
                 threads_.block([this, key, range, description = std::move(description),
                                 done = std::move(done)]() mutable {
                     const base::Status status = open(std::move(description));
                     if (status.ok()) return get_from(*opened(), key, range, std::move(done));
                     done(base::unavailable(
                         "can't reach the backup that the cluster was restored from: " +
                         base::message(status)));
                 });
             });
}

void BackupSource::get_from(const Opened& source, const std::string& key, io::object::Range range,
                            Done done) {
    source.store->get(key, range, [&source, done = std::move(done)](auto bytes) mutable {
        if (!absl::IsNotFound(bytes.status())) return done(std::move(bytes));
        source.store->get(
            source.manifest_key, std::nullopt,
            [&source, missing = bytes.status(),
             done = std::move(done)](const auto& manifest) mutable {
                if (manifest.ok()) return done(missing);
                done(base::unavailable("the restored backup is not in " + source.url +
                                       " any more: " + base::message(manifest.status())));
            });
    });
}

void BackupSource::stop() {
    {
        const std::lock_guard lock(mutex_);
        is_stopped_ = true;
    }
    if (const Opened* source = opened()) source->store->stop();
}

}  // namespace broker
