#include <openssl/x509.h>

#include <array>
#include <cstdio>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "absl/strings/str_join.h"
#include "cli/node/certificates.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "common/base/text_file.h"
#include "common/io/shard.h"
#include "common/security/identity/certificate.h"
#include "common/security/identity/expiry.h"
#include "common/security/identity/subject.h"
#include "common/security/identity/trust.h"

namespace cli {
namespace {

constexpr base::TimestampMs ms_per_day = 86'400'000;

struct CertificateMake {
    std::string directory = ".";
    std::string name;
    std::vector<std::string> hosts;

    base::Status run() const {
        // A name with a slash would be written elsewhere.
        if (name.find('/') != std::string::npos) return base::invalid("'" + name + "' has a slash");
        const base::TimestampMs now = io::wall_clock();
        const std::string path = directory + "/" + name + ".pem";
        identity::Holder holder{name, hosts};
        if (const auto existing = read_identity_file(path, now); existing.ok() && hosts.empty())
            holder.hosts = identity::hosts_of(*existing->chain.front());
        std::error_code error;
        std::filesystem::create_directories(directory, error);
        if (error) return base::internal("can't make " + directory + ": " + error.message());
        ASSIGN_OR_RETURN(const Authority authority, Authority::open(directory, now));
        RETURN_IF_ERROR(authority.certify(holder, path, now));
        std::printf("made %s, signed by %s\n", path.c_str(),
                    Authority::trust_path(directory).c_str());
        return base::ok();
    }
};

/// A user's file of keys and certificates.
struct KeyFile {
    std::string path;
    std::string password_path;

    void add_options(CLI::App& command) {
        command.add_option("FILE", path, "PEM, PKCS12 or JKS")->required();
        command.add_option("--password-file", password_path, "A file with its password");
    }

    base::Result<std::optional<std::string>> password() const {
        if (password_path.empty()) return std::nullopt;
        ASSIGN_OR_RETURN(std::string line, base::read_first_line(password_path));
        return line;
    }
    base::Result<identity::Identity> identity() const {
        ASSIGN_OR_RETURN(const auto secret, password());
        ASSIGN_OR_RETURN(std::string text, base::read_user_file(path));
        const std::array<identity::KeyText, 1> texts{identity::KeyText{path, std::move(text)}};
        return identity::read_identity(texts, {secret, secret}, io::wall_clock());
    }
    /// The file's trusted certificates, or else the chain of its key.
    base::Result<std::vector<identity::Certificate>> certificates() const {
        ASSIGN_OR_RETURN(const auto secret, password());
        ASSIGN_OR_RETURN(std::string text, base::read_user_file(path));
        auto trusted = identity::read_trusted({path, std::move(text)}, secret, io::wall_clock());
        auto key_pair = identity();
        // Read as a trust store, a key store yields only its leaf certificate, not the chain.
        if (!key_pair.ok() || (trusted.ok() && trusted->size() >= key_pair->chain.size()))
            return trusted;
        return std::move(key_pair->chain);
    }
};

struct CertificateShow {
    Common common;
    KeyFile file;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto certificates, file.certificates());
        Table table({"SUBJECT", "ISSUER", "DAYS LEFT", "HOSTS"});
        auto json = Json::array();
        for (const auto& certificate : certificates) {
            const std::string subject = identity::subject_of(*certificate);
            const std::string issuer = identity::to_text(*X509_get_issuer_name(certificate.get()));
            const auto valid = identity::valid_for(*certificate);
            const int64_t days = (valid.until - io::wall_clock()) / ms_per_day;
            const auto hosts = identity::hosts_of(*certificate);
            const std::string all = absl::StrJoin(hosts, ", ");
            table.add({subject, issuer, std::to_string(days), all.empty() ? "-" : all});
            const auto spiffe_id = identity::spiffe_id_of(*certificate);
            json.push_back({{"subject", subject},
                            {"principal", "User:" + subject},
                            {"issuer", issuer},
                            {"valid_from_ms", valid.from},
                            {"valid_until_ms", valid.until},
                            {"hosts", hosts},
                            {"serial", identity::serial_of(*certificate)},
                            {"spiffe_id", spiffe_id ? Json(*spiffe_id) : Json()}});
        }
        print_table_or_json(common.format, table, json);
        return base::ok();
    }
};

struct CertificateCheck {
    using Chain = std::vector<identity::Certificate>;
    Common common;
    KeyFile file;
    std::string authority;
    std::string crl;
    std::string use;
    std::vector<std::string> hosts;

    base::Status run() const {
        const auto key_pair = file.identity();
        const auto problems = key_pair.ok() ? problems_of(key_pair->chain)
                                            : std::vector{base::message(key_pair.status())};
        const auto warnings =
            key_pair.ok() ? warnings_of(key_pair->chain) : std::vector<std::string>();
        if (common.format == Format::json)
            print_json(
                {{"good", problems.empty()}, {"problems", problems}, {"warnings", warnings}});
        else if (problems.empty()) std::printf("%s is good\n", file.path.c_str());
        for (const std::string& warning : warnings)
            std::fprintf(stderr, "warning: %s\n", warning.c_str());
        if (problems.empty()) return base::ok();
        const std::string all = absl::StrJoin(problems, "\n");
        return with_exit_code(Exit::unmet, base::precondition(all));
    }

    std::vector<std::string> problems_of(const Chain& chain) const {
        std::vector<std::string> out;
        for (const auto& status : {check_use(*chain.front()), check_trust(chain), check_crl(chain)})
            if (!status.ok()) out.push_back(base::message(status));
        for (const std::string& host : hosts)
            if (!identity::name_matching(*chain.front(), host))
                out.push_back("it is not for the host " + host);
        return out;
    }

    std::vector<std::string> warnings_of(const Chain& chain) const {
        std::vector<std::string> out;
        auto expiry = identity::expiry_warning(identity::expiries_of(chain, {}), io::wall_clock());
        if (!expiry.empty()) out.push_back(std::move(expiry));
        if (authority.empty())
            out.emplace_back("its authority is not checked: name the nodes' trust store by --ca");
        return out;
    }

    base::Status check_use(const X509& certificate) const {
        auto as_client = identity::check_usage(certificate, identity::Role::client);
        auto as_server = identity::check_usage(certificate, identity::Role::server);
        if (use == "server") return as_server;
        if (use == "client" || (use.empty() && hosts.empty() && !as_server.ok())) return as_client;
        if (!as_server.ok() || as_client.ok()) return as_server;
        return base::precondition(base::message(as_client) +
                                  ", so other nodes refuse it at the controller listener; for a "
                                  "listener of clients alone, check it with --use server");
    }

    base::Status check_trust(const Chain& chain) const {
        if (authority.empty()) return base::ok();
        ASSIGN_OR_RETURN(std::string text, base::read_user_file(authority));
        ASSIGN_OR_RETURN(
            const auto trusted,
            identity::read_trusted({authority, std::move(text)}, std::nullopt, io::wall_clock()));
        const auto path = identity::Trust(trusted).verify(chain, io::wall_clock());
        if (path.ok()) return base::ok();
        return base::precondition("those who trust " + authority +
                                  " refuse it: " + base::message(path.status()));
    }

    base::Status check_crl(const Chain& chain) const {
        if (crl.empty()) return base::ok();
        ASSIGN_OR_RETURN(std::string text, base::read_user_file(crl));
        ASSIGN_OR_RETURN(const auto list,
                         identity::RevocationList::parse({crl, std::move(text)}, {}));
        return list.check(chain);
    }
};

struct CertificateRevoke {
    Common common;
    std::string directory = ".";
    std::vector<std::string> paths;

    base::Status run() const {
        if (!std::filesystem::exists(Authority::key_path(directory)))
            return base::precondition("there is no " + Authority::key_path(directory) +
                                      ": name the authority's directory by --dir");
        ASSIGN_OR_RETURN(const Authority authority, Authority::open(directory, io::wall_clock()));
        std::vector<identity::Certificate> certificates;
        for (const std::string& path : paths) {
            ASSIGN_OR_RETURN(auto chain, (KeyFile{path, ""}.certificates()));
            certificates.push_back(std::move(chain.front()));
        }
        const std::string list = Authority::crl_path(directory);
        ASSIGN_OR_RETURN(const size_t count,
                         authority.revoke(certificates, list, io::wall_clock()));
        if (common.format == Format::json) print_json({{"crl", list}, {"revoked", count}});
        else std::printf("wrote %s; revoked certificates: %zu\n", list.c_str(), count);
        return base::ok();
    }
};

}  // namespace

void add_certificate(CLI::App& app, Chosen& chosen) {
    CLI::App* certificate =
        add_command_group(app, "certificate", "Make, show, check and revoke keys and certificates");
    auto [make, make_options] = add_command<CertificateMake>(
        *certificate, chosen, "make",
        "Make or renew the certificate of a node or a client, in place: NAME.pem");
    make->add_option("NAME", make_options->name, "Who it is for: the principal is User:CN=NAME")
        ->required();
    each_once(make->add_option("--host", make_options->hosts,
                               "A name or address where a node is reached (default: as before)"));
    make->add_option("--dir", make_options->directory,
                     "Where the authority is that signs it (made if there is none)")
        ->capture_default_str();

    auto [show, show_options] = add_command<CertificateShow>(*certificate, chosen, "show",
                                                             "Show the certificates of a file");
    show_options->file.add_options(*show);
    add_format_option(*show, show_options->common);

    auto [check, check_options] = add_command<CertificateCheck>(
        *certificate, chosen, "check",
        "Check that a key fits its certificate, and that is valid; exit code 3 if not");
    check_options->file.add_options(*check);
    check->add_option("--ca", check_options->authority,
                      "A file with those that must have signed it");
    each_once(check->add_option("--host", check_options->hosts, "Where it must be valid"));
    check->add_option("--crl", check_options->crl, "A revocation list that it must not be on");
    check
        ->add_option("--use", check_options->use,
                     "What it is for (default: node, unless it is only for clients)")
        ->check(CLI::IsMember({"node", "server", "client"}));
    add_format_option(*check, check_options->common);

    auto [revoke, revoke_options] = add_command<CertificateRevoke>(
        *certificate, chosen, "revoke",
        "Add certificates to their authority's revocation list, crl.pem, for ssl.crl.location");
    revoke->add_option("FILE", revoke_options->paths,
                       "Certificates in PEM; none: only make the list");
    revoke
        ->add_option("--dir", revoke_options->directory, "Where the authority is that signed them")
        ->capture_default_str();
    add_format_option(*revoke, revoke_options->common);
}

}  // namespace cli
