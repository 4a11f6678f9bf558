#include "cli/app/host_paths.h"

#include <dlfcn.h>
#include <openssl/x509.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

namespace app {
namespace {

void find_system_authorities() {
    if (std::getenv("SSL_CERT_DIR") != nullptr || access(X509_get_default_cert_file(), R_OK) == 0)
        return;
    for (const char* file : {
             "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Arch
             "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora, RHEL
             "/etc/ssl/ca-bundle.pem",                             // openSUSE
             "/etc/ssl/cert.pem",
         }) {
        if (access(file, R_OK) != 0) continue;
        setenv("SSL_CERT_FILE", file, 0);
        return;
    }
}

/// librdkafka initializes Cyrus SASL, which loads all the system's plug-ins, although they may be
/// built for other versions of the bundled libraries. Only Kerberos, which Moldau lacks, needs one.
void disable_sasl_plugins() {
    // Not by SASL_PATH, which the commands of a lab scenario would inherit.
    const auto set_path =
        reinterpret_cast<int (*)(int, char*)>(dlsym(RTLD_DEFAULT, "sasl_set_path"));
    constexpr int plugin_path_type = 0;
    std::string path = "/dev/null";
    if (set_path != nullptr) set_path(plugin_path_type, path.data());
}

}  // namespace

void adapt_to_host_paths() {
    find_system_authorities();
    disable_sasl_plugins();
}

}  // namespace app
