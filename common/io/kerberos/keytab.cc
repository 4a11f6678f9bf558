#include "common/io/kerberos/keytab.h"

#include <algorithm>

#include "absl/cleanup/cleanup.h"
#include "common/base/utf8.h"
#include "common/io/kerberos/gss.h"

namespace io::kerberos {

base::Result<std::set<std::string>> principals_in_keytab(const std::string& path) {
    ASSIGN_OR_RETURN(const Library library, open_library());
    krb5_context context = library.get();
    krb5_keytab keytab = nullptr;
    if (const auto error = krb5_kt_resolve(context, ("FILE:" + path).c_str(), &keytab))
        return library_failure(context, error, "open the keytab");
    const absl::Cleanup close = [&] { krb5_kt_close(context, keytab); };
    krb5_kt_cursor cursor = nullptr;
    if (const auto error = krb5_kt_start_seq_get(context, keytab, &cursor))
        return library_failure(context, error, "read the keytab");
    std::set<std::string> principals;
    for (krb5_keytab_entry entry; krb5_kt_next_entry(context, keytab, &entry, &cursor) == 0;) {
        if (char* name = nullptr; krb5_unparse_name(context, entry.principal, &name) == 0) {
            principals.insert(base::to_utf8(name));
            krb5_free_unparsed_name(context, name);
        }
        krb5_free_keytab_entry_contents(context, &entry);
    }
    krb5_kt_end_seq_get(context, keytab, &cursor);
    return principals;
}

bool has_principal(const std::set<std::string>& principals, std::string_view wanted) {
    return std::ranges::any_of(principals, [wanted](std::string_view one) {
        return one == wanted || one.substr(0, one.rfind('@')) == wanted;
    });
}

}  // namespace io::kerberos
