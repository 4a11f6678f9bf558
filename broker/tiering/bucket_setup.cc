#include "broker/tiering/bucket_setup.h"

#include <future>
#include <utility>

#include "broker/tiering/open_store.h"
#include "common/base/text_file.h"
#include "common/config/bucket_options.h"
#include "common/config/view.h"
#include "common/io/priority.h"

namespace broker {

namespace {

constexpr size_t kBucketThreads = 4;

class NoStore final : public io::object::Store {
  public:
    void put(const std::string&, base::Bytes, Put, Done<base::Status> done) override {
        done(error());
    }
    void get(const std::string&, std::optional<io::object::Range>,
             Done<base::Result<base::Bytes>> done) override {
        done(error());
    }
    void list(const std::string&, Done<base::Result<Keys>> done) override { done(error()); }
    void remove(const std::string&, Done<base::Status> done) override { done(error()); }

  private:
    static base::Status error() { return base::precondition("this broker has no bucket.url"); }
};

base::Result<tiering::KeyRing> read_key_ring(const std::string& path) {
    if (path.empty()) return tiering::KeyRing();
    const auto text = base::read_text_file(path);
    if (!text.ok()) return base::invalid("bucket.key.file: " + base::message(text.status()));
    auto ring = tiering::KeyRing::parse(*text);
    if (ring.ok()) return ring;
    return base::invalid("bucket.key.file " + path + ": " + base::message(ring.status()));
}

}  // namespace

base::Result<BucketSetup> BucketSetup::open(const Settings& settings) {
    const config::ConfigView configs(settings.static_configs);
    if (settings.cluster.broker && !configs.broker_string(config::bucket_url).empty())
        // The bucket's threads inherit this one's priority, so that they yield to produces.
        return std::async(std::launch::async,
                          [&settings] {
                              io::lower_thread_priority();
                              return connect(settings.static_configs);
                          })
            .get();
    if (settings.cluster.broker && configs.broker_bool(config::remote_storage_system_enable))
        return base::invalid(
            "remote.log.storage.system.enable=true needs bucket.url: s3://BUCKET/PREFIX, or the "
            "path of a folder that all brokers share");
    BucketSetup none;
    none.store = std::make_unique<NoStore>();
    return none;
}

base::Result<BucketSetup> BucketSetup::connect(const config::Configs& options) {
    const config::ConfigView configs(options);
    BucketSetup out;
    out.is_configured = true;
    ASSIGN_OR_RETURN(out.keys, read_key_ring(configs.broker_string(config::bucket_key_file)));
    out.threads = io::Shards::start(1, kBucketThreads);
    ASSIGN_OR_RETURN(out.store, open_object_store(options, *out.threads));
    out.source = std::make_unique<BackupSource>(*out.store, out.keys, *out.threads);
    return out;
}

}  // namespace broker
