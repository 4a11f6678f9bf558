#include "common/security/identity/renewal.h"

#include <openssl/x509v3.h>

#include "common/security/identity/key_formats.h"
#include "common/security/identity/subject.h"

namespace identity {
namespace {

using GeneralNames = Owned<GENERAL_NAMES, GENERAL_NAMES_free>;

/// Returns null if the certificate has none.
GeneralNames general_names_of(const X509& certificate) {
    return GeneralNames(static_cast<GENERAL_NAMES*>(
        X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr)));
}

bool contains_name(const GENERAL_NAMES* names, GENERAL_NAME* name) {
    for (int i = 0; i < sk_GENERAL_NAME_num(names); ++i)
        if (GENERAL_NAME_cmp(sk_GENERAL_NAME_value(names, i), name) == 0) return true;
    return false;
}

}  // namespace

base::Status check_renewal(const X509& before, const X509& after, bool subject_may_change,
                           bool alternative_names_may_change) {
    const QuietErrors quiet;
    if (!subject_may_change && subject_of(before) != subject_of(after))
        return base::invalid("the new certificate is for " + subject_of(after) + ", not for " +
                             subject_of(before) + ": if that is right, set ssl.allow.dn.changes");
    if (alternative_names_may_change) return base::ok();
    const GeneralNames old = general_names_of(before);
    const GeneralNames now = general_names_of(after);
    for (int i = 0; i < sk_GENERAL_NAME_num(old.get()); ++i)
        if (!contains_name(now.get(), sk_GENERAL_NAME_value(old.get(), i)))
            return base::invalid(
                "the new certificate lacks an alternative name that the present one "
                "has: if that is right, set ssl.allow.san.changes");
    return base::ok();
}

}  // namespace identity
