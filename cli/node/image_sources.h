#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/config/server_properties.h"

namespace cli {

/// A node's configuration before it is validated, as the entry scripts of Kafka's container images
/// see it: they read variables of their own and files at fixed paths, and derive options from them.
class ImageSources {
  public:
    struct Listener {
        std::string name;  // in lower case
        config::Protocol protocol = config::Protocol::plaintext;
        bool controller = false;
    };

    /// `root` is prepended to the images' fixed paths; it is empty except in tests.
    ImageSources(config::ConfigSources& sources, std::string root);

    /// The listeners that can be parsed. Validation reports the others later.
    const std::vector<Listener>& listeners() const { return listeners_; }
    /// The option's value from the source with the highest precedence.
    std::optional<std::string> option(const std::string& key) const;
    /// Sets the option through its KAFKA_ variable.
    void set(const std::string& key, const std::string& value);
    /// Like set(), unless a source already sets the option.
    void set_default(const std::string& key, const std::string& value);

    /// The trimmed value; nullopt if the variable is unset or empty.
    std::optional<std::string> variable(const std::string& name) const;
    /// Removes a variable that is not an option, and returns its value, or else the first line of
    /// the file that NAME_FILE names.
    base::Result<std::optional<std::string>> consume(const std::string& name);

    std::string path(const std::string& fixed) const { return root_ + fixed; }
    /// The path of a file in a configuration directory of Bitnami's image, if it exists.
    std::optional<std::string> bitnami_file(const std::string& name) const;

  private:
    void find_listeners();
    void normalize_listener_keys();

    config::ConfigSources& sources_;
    const std::string root_;
    std::map<std::string, std::string> options_;
    std::vector<Listener> listeners_;
};

/// Sets the ssl.* options from KAFKA_SSL_KEYSTORE_FILENAME and its siblings (Apache, Confluent),
/// and from KAFKA_TLS_*, KAFKA_CERTIFICATE_PASSWORD and the files in certs/ (Bitnami).
base::Status apply_image_tls(ImageSources&);

/// Sets the users from the JAAS file that KAFKA_OPTS names, and from KAFKA_CLIENT_USERS (Bitnami).
base::Status apply_image_users(ImageSources&);

}  // namespace cli
