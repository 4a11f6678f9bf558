// Reads PEM. Inside a setting, its lines may be joined by spaces or by a literal backslash and n.
#include <openssl/evp.h>
#include <openssl/pem.h>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "common/security/identity/crypto.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

constexpr std::string_view kBegin = "-----BEGIN ";
constexpr std::string_view kEnd = "-----END ";
constexpr std::string_view kDashes = "-----";

struct PemBlock {
    std::string label;               // "PRIVATE KEY"
    std::vector<std::string> lines;  // the body, split at white space
};

/// Splits at white space, including escaped line ends.
std::vector<std::string> lines_of(std::string_view body) {
    const std::string text = absl::StrReplaceAll(std::string(body), {{"\\n", " "}, {"\\r", " "}});
    return absl::StrSplit(text, absl::ByAnyChar(" \t\r\n\\"), absl::SkipEmpty());
}

/// Consumes the next block of `text`; nullopt if there is none.
base::Result<std::optional<PemBlock>> next_block(std::string_view& text) {
    const size_t begin = text.find(kBegin);
    if (begin == std::string_view::npos) return std::optional<PemBlock>();
    text.remove_prefix(begin + kBegin.size());
    const size_t label_end = text.find(kDashes);
    if (label_end == std::string_view::npos || label_end > 64)
        return base::invalid("is truncated: a line -----BEGIN has no end");
    PemBlock block{std::string(text.substr(0, label_end)), {}};
    text.remove_prefix(label_end + kDashes.size());
    const std::string last = std::string(kEnd) + block.label + std::string(kDashes);
    const size_t end = text.find(last);
    if (end == std::string_view::npos || text.substr(0, end).find(kBegin) != std::string_view::npos)
        return base::invalid("is truncated: it lacks the line " + last);
    block.lines = lines_of(text.substr(0, end));
    text.remove_prefix(end + last.size());
    return std::optional<PemBlock>(std::move(block));
}

/// Decodes a block without headers; nullopt if it is not valid Base64.
std::optional<std::string> der_of(const PemBlock& block) {
    return from_base64(absl::StrJoin(block.lines, ""));
}

int password_callback(char* to, int size, int, void* password) {
    const auto& secret = *static_cast<const std::string*>(password);
    if (secret.size() > static_cast<size_t>(size)) return -1;
    return static_cast<int>(secret.copy(to, secret.size()));
}

/// Reads the traditional formats, such as RSA PRIVATE KEY. Two headers mark an encrypted key.
PrivateKey traditional_key(const PemBlock& block, bool encrypted, std::string password) {
    std::string pem = std::string(kBegin) + block.label + std::string(kDashes) + "\n";
    size_t first = 0;
    if (encrypted && block.lines.size() > 4) {
        pem += "Proc-Type: 4,ENCRYPTED\nDEK-Info: " + block.lines[3] + "\n\n";
        first = 4;
    }
    const std::string body = absl::StrJoin(std::span(block.lines).subspan(first), "");
    for (size_t at = 0; at < body.size(); at += 64) pem += body.substr(at, 64) + "\n";
    pem += std::string(kEnd) + block.label + std::string(kDashes) + "\n";
    const Owned<BIO, BIO_free_all> from(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
    return PrivateKey(PEM_read_bio_PrivateKey(from.get(), nullptr, password_callback, &password));
}

base::Result<PrivateKey> read_key_block(const PemBlock& block, const ReadOptions& options) {
    const bool wrapped = block.label == "ENCRYPTED PRIVATE KEY";
    const bool has_headers = !block.lines.empty() && block.lines[0] == "Proc-Type:";
    if ((wrapped || has_headers) && !options.key_password && !options.store_password)
        return base::invalid("has an encrypted private key: set ssl.key.password");
    PrivateKey key;
    if (wrapped || block.label == "PRIVATE KEY") {
        const auto der = der_of(block);
        if (!der) return base::invalid("has a private key that is damaged: its text is no Base64");
        key = wrapped ? to_key(*der, options.effective_key_password()) : to_key(*der);
    } else {
        key = traditional_key(block, has_headers, options.effective_key_password());
    }
    if (key) return key;
    if (wrapped || has_headers)
        return base::invalid("has a private key that ssl.key.password does not open");
    return base::invalid("has a private key that is damaged, or of a kind that is not supported (" +
                         block.label + ")");
}

}  // namespace

base::Status read_pem(std::string_view text, const ReadOptions& options,
                      KeyStoreContents& contents) {
    while (true) {
        ASSIGN_OR_RETURN(const auto block, next_block(text));
        if (!block) return base::ok();
        if (block->label.ends_with("CERTIFICATE")) {
            const auto der = der_of(*block);
            Certificate certificate = der ? to_certificate(*der) : nullptr;
            if (!certificate)
                return base::invalid("has a certificate that is damaged: number " +
                                     std::to_string(contents.certificates.size() + 1));
            contents.certificates.push_back(std::move(certificate));
        } else if (options.keys && block->label.ends_with("PRIVATE KEY")) {
            ASSIGN_OR_RETURN(PrivateKey key, read_key_block(*block, options));
            contents.keys.push_back(std::move(key));
        }
    }
}

}  // namespace identity
