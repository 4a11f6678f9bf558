#include "broker/access/revocation_file.h"

#include "broker/access/file_stamps.h"
#include "common/base/text_file.h"
#include "spdlog/spdlog.h"

namespace broker {

base::Status RevocationFile::load(Authorities authorities) {
    stamps_ = stamps_of({path_});
    auto bytes = base::read_user_file(path_);
    if (!bytes.ok()) return base::invalid("ssl.crl.location: " + base::message(bytes.status()));
    ASSIGN_OR_RETURN(auto list, identity::RevocationList::parse(
                                    {"ssl.crl.location=" + path_, *std::move(bytes)}, authorities));
    current_->store(std::make_shared<const identity::RevocationList>(std::move(list)));
    return base::ok();
}

void RevocationFile::reload_if_changed(Authorities authorities) {
    // A rejected list may become valid when the trusted authorities change.
    if (stamps_of({path_}) == stamps_ && rejected_.empty()) return;
    const std::string why = base::message(load(authorities));
    if (why.empty())
        spdlog::info("[listener {}] revocation list reloaded: {} certificates are revoked",
                     listener_, current_->load()->size());
    else if (why != rejected_)
        spdlog::error("[listener {}] revocation list not reloaded, the old one stays: {}",
                      listener_, why);
    rejected_ = why;
}

}  // namespace broker
