#include "common/io/kerberos/gss.h"

#include <algorithm>
#include <vector>

#include "common/base/utf8.h"

namespace io::kerberos {
namespace {

/// A bit mask of layers, and the size of the largest protected message in three bytes.
constexpr std::string_view kNoSecurityLayer{"\x01\0\0\0", 4};

std::string status_text(OM_uint32 code, int type) {
    OM_uint32 ignored = 0, more = 0;
    Buffer text;
    gss_display_status(&ignored, code, type, GSS_C_NO_OID, &more, text.out());
    return text_of(text);
}

std::string reason_of(OM_uint32 major, OM_uint32 minor) {
    const OM_uint32 kind = GSS_ROUTINE_ERROR(major);
    if (minor == 0 || (kind != GSS_S_FAILURE && kind != GSS_S_NO_CRED))
        return status_text(major, GSS_C_GSS_CODE);
    const std::string text = status_text(minor, GSS_C_MECH_CODE);
    // For a truncated token the library fails with a code that stands for 0.
    return text == "Success" ? "a token is malformed" : text;
}

}  // namespace

OM_uint32 release_context(OM_uint32* minor, gss_ctx_id_t* context) {
    return gss_delete_sec_context(minor, context, GSS_C_NO_BUFFER);
}

gss_buffer_desc input(std::string_view bytes) {
    return {.length = bytes.size(), .value = const_cast<char*>(bytes.data())};
}

std::string text_of(const Buffer& buffer) {
    const gss_buffer_desc& bytes = buffer.get();
    if (bytes.length == 0) return "";
    return {static_cast<const char*>(bytes.value), bytes.length};
}

base::Status failure(OM_uint32 major, OM_uint32 minor) {
    constexpr size_t max_bytes = 500;
    const std::string text = base::to_utf8(reason_of(major, minor));
    // It may quote names that the peer has chosen.
    std::string line(base::utf8_prefix(text, max_bytes));
    std::ranges::replace_if(
        line, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
    const auto code = static_cast<krb5_error_code>(minor);
    if (code == KRB5_KDC_UNREACH) return base::unavailable(line);
    // Two honest clients with one principal can seem to replay a token (KAFKA-7119).
    if (code == KRB5KRB_AP_ERR_REPEAT) return absl::AbortedError(line);
    return absl::UnauthenticatedError(line);
}

base::Result<Name> import_name(std::string_view text, gss_OID type) {
    OM_uint32 minor = 0;
    gss_buffer_desc bytes = input(text);
    Name name;
    const OM_uint32 major = gss_import_name(&minor, &bytes, type, name.out());
    if (major != GSS_S_COMPLETE) return failure(major, minor);
    return name;
}

base::Result<std::string> display_name(const Name& name) {
    OM_uint32 minor = 0;
    Buffer text;
    const OM_uint32 major = gss_display_name(&minor, name.get(), text.out(), nullptr);
    if (major != GSS_S_COMPLETE) return failure(major, minor);
    return text_of(text);
}

base::Result<Credentials> acquire(const std::string& principal, gss_cred_usage_t usage,
                                  const std::map<std::string, std::string>& store) {
    Name name;
    if (!principal.empty()) {
        ASSIGN_OR_RETURN(name, import_name(principal, GSS_KRB5_NT_PRINCIPAL_NAME));
    }
    std::vector<gss_key_value_element_desc> elements;
    elements.reserve(store.size());
    for (const auto& [key, value] : store) elements.push_back({key.c_str(), value.c_str()});
    const gss_key_value_set_desc places{static_cast<OM_uint32>(elements.size()), elements.data()};
    gss_OID_set_desc only_kerberos{.count = 1, .elements = gss_mech_krb5};
    OM_uint32 minor = 0;
    Credentials credentials;
    const OM_uint32 major = gss_acquire_cred_from(
        &minor, name.get(), GSS_C_INDEFINITE, &only_kerberos, usage,
        store.empty() ? GSS_C_NO_CRED_STORE : &places, credentials.out(), nullptr, nullptr);
    if (major != GSS_S_COMPLETE) return failure(major, minor);
    return credentials;
}

bool has_expired(const Credentials& credentials) {
    OM_uint32 minor = 0, seconds = 0;
    return gss_inquire_cred(&minor, credentials.get(), nullptr, &seconds, nullptr, nullptr) ==
           GSS_S_CREDENTIALS_EXPIRED;
}

base::Result<std::string> wrap_no_security_layer(const Context& context) {
    OM_uint32 minor = 0;
    gss_buffer_desc plain = input(kNoSecurityLayer);
    Buffer wrapped;
    const OM_uint32 major = gss_wrap(&minor, context.get(), /*conf_req_flag=*/0, GSS_C_QOP_DEFAULT,
                                     &plain, nullptr, wrapped.out());
    if (major != GSS_S_COMPLETE) return failure(major, minor);
    return text_of(wrapped);
}

base::Status unwrap_no_security_layer(const Context& context, std::string_view message) {
    OM_uint32 minor = 0;
    gss_buffer_desc wrapped = input(message);
    Buffer plain;
    const OM_uint32 major =
        gss_unwrap(&minor, context.get(), &wrapped, plain.out(), nullptr, nullptr);
    if (GSS_ERROR(major) != 0) return failure(major, minor);
    const std::string layers = text_of(plain);
    if (layers.size() >= kNoSecurityLayer.size() && (layers[0] & kNoSecurityLayer[0]) != 0)
        return base::ok();
    return absl::UnauthenticatedError(
        "a security layer of SASL was demanded, which Kafka's protocol lacks; use SASL_SSL");
}

base::Result<Library> open_library() {
    krb5_context context = nullptr;
    if (const krb5_error_code error = krb5_init_context(&context); error != 0)
        return library_failure(nullptr, error, "read krb5.conf");
    return Library(context, &krb5_free_context);
}

base::Status library_failure(krb5_context context, krb5_error_code error,
                             const std::string& operation) {
    const char* const reason = krb5_get_error_message(context, error);
    const std::string text = "can't " + operation + ": " + reason;
    krb5_free_error_message(context, reason);
    return base::precondition(text);
}

}  // namespace io::kerberos
