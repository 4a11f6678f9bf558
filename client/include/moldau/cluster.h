#pragma once
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace client {
class Links;
}

namespace moldau {

/// The PEM files for TLS connections. The certificate determines the client's principal.
struct Tls {
    std::string ca;             // the CA that signed the brokers' certificates
    std::string certificate;    // the client's certificate, followed by any intermediates
    std::string key;            // the client's private key
    std::string password = {};  // for an encrypted key (ssl.key.password)
};

/// Settings for a new topic. A count of 0 selects the cluster's default.
struct TopicOptions {
    int partitions = 0;
    int replicas = 0;
    std::map<std::string, std::string> configs = {};  // such as {"retention.ms", "3600000"}
};

/// The connections to a cluster. Copies share them, as do all producers and consumers created from
/// it. Thread-safe. Methods that send a request throw Error if it fails.
class Cluster {
  public:
    /// `brokers` is a comma-separated list of one or more HOST:PORT addresses; the other brokers
    /// are discovered through them. Use the port of the controller listener, 19092 by default.
    /// Connects on first use.
    explicit Cluster(const std::string& brokers);
    /// Connects with TLS. Throws if a file is unusable; the message names the file and the reason.
    Cluster(const std::string& brokers, const Tls&);

    /// Creates a topic. Returns false, and changes nothing, if the topic already exists. That
    /// includes a topic created by an earlier attempt of this call whose response was lost.
    bool create_topic(std::string_view name, const TopicOptions& = {}) const;
    /// Deletes a topic and all its records. Returns false if the topic does not exist.
    bool delete_topic(std::string_view name) const;

    const std::shared_ptr<client::Links>& links() const { return links_; }

  private:
    std::shared_ptr<client::Links> links_;
};

}  // namespace moldau
