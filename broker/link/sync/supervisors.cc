#include "broker/link/sync/supervisors.h"

#include <algorithm>
#include <utility>

#include "broker/link/client_settings.h"
#include "broker/link/sync/promoter.h"
#include "services/link/secrets.h"
#include "spdlog/spdlog.h"

namespace broker::linking {

namespace {

constexpr std::chrono::milliseconds kReportCheckInterval{100};
constexpr base::InstantMs kSyncReportIntervalMs = 1000;
/// So that a broker of the source that hangs delays the others' groups only briefly.
constexpr std::chrono::milliseconds kMaxSyncRequestTimeout{10'000};

/// Without an address if the options are no longer valid, as with a certificate that has expired.
/// Every sync then fails, and promotions still time out.
kafka_client::Settings sync_client_settings(const base::Result<kafka_client::Settings>& parsed) {
    kafka_client::Settings settings = parsed.value_or(kafka_client::Settings());
    if (settings.request_timeout.count() == 0 || settings.request_timeout > kMaxSyncRequestTimeout)
        settings.request_timeout = kMaxSyncRequestTimeout;
    return settings;
}

}  // namespace

class Supervisors::Supervisor {
  public:
    Supervisor(Supervisors& owner, const std::shared_ptr<const metadata::Link>& link,
               config::LinkSettings settings, const base::Result<kafka_client::Settings>& source)
        : id_(link->id),
          options_(link->options),
          context_(owner.services_, owner.local_, owner.peers_, link, std::move(settings),
                   sync_client_settings(source)),
          parts_(context_),
          promoter_(context_, parts_) {
        spdlog::info("[link {}] this broker now syncs its topics, groups and rights", link->name);
        if (const auto secrets = links::plain_text_secrets(link->options); !secrets.empty())
            spdlog::warn("[link {}] credentials are not encrypted: {}", link->name,
                         links::plain_text_warning(link->name, secrets));
        if (!source.ok()) context_.report().failed("options", base::message(source.status()));
        parts_.start();
        report_later();
    }

    /// Whether it was made for this link, with these options.
    bool serves(const metadata::Link& link) const {
        return link.id == id_ && link.options == options_;
    }
    void on_image() { promoter_.on_image(); }
    const SyncReport& report() { return context_.report(); }

  private:
    void report_later() {
        report_timer_ = context_.shard().after(kReportCheckInterval, [this] {
            const base::InstantMs now = context_.shard().now();
            if (!context_.report().take_changed() && now - reported_at_ < kSyncReportIntervalMs)
                return report_later();
            reported_at_ = now;
            context_.apply(
                {kafka::SyncLinkRequest{.progress = report().progress()}},
                [this](const base::Result<SyncContext::Rejections>&) { report_later(); });
        });
    }

    const base::Uuid id_;
    const config::Configs options_;
    SyncContext context_;
    SyncParts parts_;
    Promoter promoter_;
    std::unique_ptr<io::Timer> report_timer_;
    base::InstantMs reported_at_ = 0;
};

Supervisors::Supervisors(Services& services, Local& local, Peers& peers)
    : services_(services), local_(local), peers_(peers) {}

Supervisors::~Supervisors() = default;

void Supervisors::on_image() {
    const metadata::ImagePtr image = local_.image;
    if (stopped_ || (running_.empty() && image->links().empty())) return;
    auto before = std::exchange(running_, {});
    for (const auto& [name, link] : image->links()) {
        if (link->state == base::LinkState::paused || link->state == base::LinkState::finished ||
            metadata::supervisor_of(*image, *link) != services_.settings.id)
            continue;
        auto supervisor = std::move(before[name]);
        if (!supervisor || !supervisor->serves(*link)) {
            auto settings = config::parse_link_options(link->options);
            if (!settings.ok()) continue;
            const auto source = client_settings(services_.settings, *link, *settings);
            supervisor = std::make_unique<Supervisor>(*this, link, *std::move(settings), source);
        }
        supervisor->on_image();
        running_[name] = std::move(supervisor);
    }
}

void Supervisors::add_figures(LinkFiguresByName& figures) const {
    for (const auto& [name, supervisor] : running_)
        figures[name].sync_age_ms = supervisor->report().ages_ms();
}

void Supervisors::stop() {
    stopped_ = true;
    running_.clear();
}

}  // namespace broker::linking
