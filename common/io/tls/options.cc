#include "common/io/tls/options.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include "absl/strings/ascii.h"
#include "common/base/options.h"
#include "common/base/text_file.h"

namespace io::tls {

namespace {

using identity::KeyText;

/// Only the values that Java and librdkafka use disable the check; a typo must not.
bool disables_name_check(const std::string& algorithm) {
    return algorithm.empty() || absl::AsciiStrToLower(algorithm) == "none";
}

/// Concatenates a directory's PEM files that contain certificates, and adds their paths to `files`.
base::Result<std::string> read_certificates_in(const std::string& directory,
                                               std::vector<std::string>& files) {
    namespace fs = std::filesystem;
    std::vector<std::string> paths;
    std::error_code error;
    for (fs::directory_iterator it(directory, error); !error && it != fs::directory_iterator();
         it.increment(error))
        paths.push_back(it->path().string());
    if (error) return base::not_found("can't read " + directory + ": " + error.message());
    std::ranges::sort(paths);
    std::string out;
    for (const std::string& path : paths) {
        if (!fs::is_regular_file(path, error) || out.size() > base::kMaxUserFileBytes) continue;
        // The directory may also have private keys that this user can't read.
        const std::string text = base::read_text_file(path).value_or("");
        if (text.find("-----BEGIN CERTIFICATE") == std::string::npos) continue;
        out += text + "\n";
        files.push_back(path);
    }
    if (out.empty()) return base::not_found(directory + " has no PEM file with a certificate");
    return out;
}

/// Reads the options, and records the paths of the files that they name.
class Reader {
  public:
    Reader(const Options& options, base::TimestampMs now) : options_(options), now_(now) {}

    base::Result<Material> read() {
        RETURN_IF_ERROR(read_identity());
        RETURN_IF_ERROR(read_trusted());
        RETURN_IF_ERROR(read_client_auth());
        if (const auto protocols = options_("ssl.enabled.protocols"))
            out_.config.protocols = base::split_list(*protocols);
        out_.config.cipher_suites = base::split_list(options_("ssl.cipher.suites").value_or(""));
        if (const auto names = options_("ssl.endpoint.identification.algorithm"))
            out_.config.check_names = !disables_name_check(*names);
        return std::move(out_);
    }

  private:
    /// The contents of the file that the option names; nullopt if the option is not set.
    base::Result<std::optional<KeyText>> file(const char* option) {
        const auto path = options_(option);
        if (!path) return std::nullopt;
        std::error_code error;
        const bool is_directory = std::string_view(option) == "ssl.ca.location" &&
                                  std::filesystem::is_directory(*path, error);
        auto text =
            is_directory ? read_certificates_in(*path, out_.files) : base::read_user_file(*path);
        if (!text.ok())
            return base::invalid(std::string(option) + ": " + base::message(text.status()));
        out_.files.push_back(*path);
        return KeyText{std::string(option) + "=" + *path, *std::move(text)};
    }

    using Names = std::initializer_list<const char*>;

    /// Reads the options that hold the text inline, or else those that name a file.
    base::Result<std::vector<KeyText>> texts(Names inline_options, Names file_options) {
        std::vector<KeyText> out;
        for (const char* option : inline_options)
            if (auto text = options_(option)) out.push_back({option, *std::move(text)});
        const bool is_inline = !out.empty();
        for (const char* option : file_options) {
            ASSIGN_OR_RETURN(auto text, file(option));
            if (text && is_inline)
                return base::invalid(out.front().name + " and " + option +
                                     " are both set; leave one of them out");
            if (text) out.push_back(*std::move(text));
        }
        return out;
    }

    base::Status read_identity() {
        ASSIGN_OR_RETURN(
            const auto found,
            texts({"ssl.keystore.key", "ssl.keystore.certificate.chain", "ssl.key.pem",
                   "ssl.certificate.pem"},
                  {"ssl.keystore.location", "ssl.key.location", "ssl.certificate.location"}));
        if (found.empty()) return base::ok();
        ASSIGN_OR_RETURN(
            out_.identity,
            identity::read_identity(
                found, {options_("ssl.keystore.password"), options_("ssl.key.password")}, now_));
        return base::ok();
    }

    base::Status read_trusted() {
        ASSIGN_OR_RETURN(const auto found, texts({"ssl.truststore.certificates", "ssl.ca.pem"},
                                                 {"ssl.truststore.location", "ssl.ca.location"}));
        for (const KeyText& text : found) {
            ASSIGN_OR_RETURN(
                auto more, identity::read_trusted(text, options_("ssl.truststore.password"), now_));
            std::move(more.begin(), more.end(), std::back_inserter(out_.config.trusted));
        }
        return base::ok();
    }

    base::Status read_client_auth() {
        const std::string value = options_("ssl.client.auth").value_or("none");
        constexpr std::pair<std::string_view, ClientAuth> known[] = {
            {"none", ClientAuth::none},
            {"requested", ClientAuth::requested},
            {"required", ClientAuth::required}};
        for (const auto& [name, client_auth] : known) {
            if (name != value) continue;
            out_.config.client_auth = client_auth;
            return base::ok();
        }
        return base::invalid("ssl.client.auth=" + value +
                             " is unknown; there are none, requested and required");
    }

    const Options& options_;
    const base::TimestampMs now_;
    Material out_;
};

}  // namespace

base::Result<Material> read_material(const Options& options, base::TimestampMs now) {
    return Reader(options, now).read();
}

base::Result<std::shared_ptr<const Context>> context_of(Material& material) {
    material.config.identity = material.identity ? &*material.identity : nullptr;
    return Context::make(material.config);
}

}  // namespace io::tls
