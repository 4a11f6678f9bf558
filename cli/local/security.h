#pragma once
#include <string>
#include <vector>

#include "cli/client/access.h"
#include "cli/local/folder.h"
#include "common/base/status.h"

namespace cli::local {

/// The files that `moldau local start --secure` keeps in the cluster's directory, each readable
/// only by its owner:
///   authority.pem      the key that signs the brokers' certificates; clients trust ca.pem
///   initial.users      the first user's name and password, for the cluster's first start
///   client.properties  settings for clients, as that user
///   admin.pem          that user's certificate, for gRPC
///   token.key          the key that derives the secrets of delegation tokens
///   broker-ID/node.pem a broker's certificate and key
/// Every cluster, also an open one, has:
///   link.key           the key that encrypts the credentials of links
class Security {
  public:
    explicit Security(std::string cluster_path) : path_(std::move(cluster_path)) {}

    /// Whether the cluster is secured. This can't be undone.
    bool is_enabled() const;
    base::Status enable() const;

    /// Options that override the broker's server.properties. Creates or renews its certificate.
    base::Result<std::vector<std::string>> broker_options(const BrokerFolder&,
                                                          const std::string& host = {}) const;
    /// NAME=VALUE pairs that point the broker to its secrets. Options are visible to other users.
    /// Creates link.key if it is missing.
    base::Result<std::vector<std::string>> broker_environment() const;

    std::string client_path() const { return path_ + "/client.properties"; }
    /// The settings in client.properties, or the defaults if the cluster is not secured.
    base::Result<Access> access() const;
    /// Settings for users to paste into their programs.
    base::Result<std::string> client_settings(const std::string& bootstrap) const;

  private:
    std::string users_path() const { return path_ + "/initial.users"; }
    std::string admin_path() const { return path_ + "/admin.pem"; }
    std::string token_key_path() const { return path_ + "/token.key"; }
    std::string link_key_path() const { return path_ + "/link.key"; }
    base::Result<std::string> first_password() const;
    base::Status write_client_settings() const;
    /// After the cluster's directory was moved or copied.
    base::Status rebase_client_settings() const;

    std::string path_;
};

}  // namespace cli::local
