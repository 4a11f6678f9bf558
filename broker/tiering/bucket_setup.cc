#include "broker/tiering/bucket_setup.h"

#include <cstdlib>
#include <future>
#include <utility>

#include "common/base/text_file.h"
#include "common/config/bucket_options.h"
#include "common/config/view.h"
#include "common/io/object/folder_store.h"
#include "common/io/object/s3_store.h"
#include "common/io/priority.h"

namespace broker {

namespace {

using io::object::CredentialSource;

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

std::string environment_variable(const char* name) {
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

base::Result<io::tls::Material> bucket_authorities(const config::ConfigView& configs) {
    const std::string path = configs.broker_string(config::bucket_ca_file);
    auto material = io::tls::read_material(
        [&](std::string_view option) {
            return option == "ssl.ca.location" && !path.empty() ? std::optional(path)
                                                                : std::nullopt;
        },
        io::wall_clock());
    if (material.ok()) return material;
    return base::invalid("bucket.ca.file: " + base::message(material.status()));
}

base::Result<std::unique_ptr<CredentialSource>> bucket_credentials(
    const config::ConfigView& configs) {
    const std::string source = configs.broker_string(config::bucket_credentials);
    if (source == "environment") return CredentialSource::from_environment(environment_variable);
    if (source == "file")
        return CredentialSource::from_file(configs.broker_string(config::bucket_credentials_file));
    ASSIGN_OR_RETURN(auto tls, bucket_authorities(configs));
    return CredentialSource::from_web_identity(
        environment_variable, configs.broker_string(config::bucket_region), std::move(tls));
}

base::Result<std::unique_ptr<io::object::Store>> open_object_store(
    const config::ConfigView& configs, io::Shards& threads) {
    const std::string url = configs.broker_string(config::bucket_url);
    if (!io::object::is_s3_url(url)) {
        ASSIGN_OR_RETURN(auto path, io::object::folder_location(url));
        return io::object::folder_store(std::move(path), threads);
    }
    ASSIGN_OR_RETURN(auto location,
                     io::object::s3_location(url, configs.broker_string(config::bucket_endpoint),
                                             configs.broker_string(config::bucket_region)));
    ASSIGN_OR_RETURN(auto credentials, bucket_credentials(configs));
    ASSIGN_OR_RETURN(auto tls, bucket_authorities(configs));
    return io::object::s3_store(std::move(location), std::move(credentials), std::move(tls),
                                threads);
}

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
    ASSIGN_OR_RETURN(out.store, open_object_store(configs, *out.threads));
    return out;
}

}  // namespace broker
