#pragma once
#include <gssapi/gssapi.h>
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <krb5.h>

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "common/base/status.h"

/// MIT's GSSAPI library with owning types, for the files of this folder.
namespace io::kerberos {

/// Owns an object of the library, which a call creates through out().
template <class T, OM_uint32 (*release)(OM_uint32*, T*)>
class Owned {
  public:
    Owned() = default;
    Owned(Owned&& other) noexcept : value_(std::exchange(other.value_, T{})) {}
    Owned& operator=(Owned&& other) noexcept {
        std::swap(value_, other.value_);
        return *this;
    }
    ~Owned() {
        OM_uint32 ignored = 0;
        release(&ignored, &value_);
    }

    const T& get() const { return value_; }
    T* out() { return &value_; }

  private:
    T value_{};
};

OM_uint32 release_context(OM_uint32* minor, gss_ctx_id_t*);

using Buffer = Owned<gss_buffer_desc, gss_release_buffer>;
using Name = Owned<gss_name_t, gss_release_name>;
using Credentials = Owned<gss_cred_id_t, gss_release_cred>;
using Context = Owned<gss_ctx_id_t, release_context>;

/// A view of `bytes`, for an argument that the library only reads.
gss_buffer_desc input(std::string_view bytes);
std::string text_of(const Buffer&);

/// The failure of a call, in one line. It is kUnavailable if no KDC responds, kAborted for a token
/// that was seen before, and otherwise kUnauthenticated. Call it on the thread of the call, which
/// keeps the details.
base::Status failure(OM_uint32 major, OM_uint32 minor);

base::Result<Name> import_name(std::string_view text, gss_OID type);
base::Result<std::string> display_name(const Name&);

/// The credentials of `principal`, or of any principal if that is empty. `store` says where they
/// are, by the keys of gss_acquire_cred_from().
base::Result<Credentials> acquire(const std::string& principal, gss_cred_usage_t,
                                  const std::map<std::string, std::string>& store);

bool has_expired(const Credentials&);

/// After the context is established, the server offers security layers and the client chooses one
/// (RFC 4752, 3.1). Kafka uses none, and leaves encryption to TLS. This is the message of both.
base::Result<std::string> wrap_no_security_layer(const Context&);
/// Verifies the peer's message, and that it allows for no security layer. Like Kafka, it ignores an
/// authorization name in it.
base::Status unwrap_no_security_layer(const Context&, std::string_view message);

/// For the few calls below GSSAPI. Opening it reads krb5.conf.
using Library = std::unique_ptr<std::remove_pointer_t<krb5_context>, decltype(&krb5_free_context)>;
base::Result<Library> open_library();
base::Status library_failure(krb5_context, krb5_error_code, const std::string& operation);

}  // namespace io::kerberos
