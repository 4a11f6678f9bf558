// The simulated log with a journal, whose frames may outlive the segments they refer to.
#include "storage/checkpoint.h"
#include "storage/cleaner/sim.h"

namespace storage::cleaner {

namespace {

/// A store that loses the recovery point of every log.
class ForgetfulStore final : public Store {
  public:
    explicit ForgetfulStore(Store& store) : store_(store) {}

    base::Status write(const WriteBatch& batch, Durability durability) override {
        return store_.write(batch, durability);
    }
    base::Result<std::optional<std::string>> get(std::string_view key) const override {
        ASSIGN_OR_RETURN(const auto text, store_.get(key));
        if (!text) return std::optional<std::string>();
        ASSIGN_OR_RETURN(Checkpoint row, Checkpoint::parse(*text));
        row.recovery = {};
        return std::optional(row.serialize());
    }
    base::Status scan(
        std::string_view prefix,
        const std::function<bool(std::string_view, std::string_view)>& row) const override {
        return store_.scan(prefix, row);
    }

  private:
    Store& store_;
};

}  // namespace

bool CleaningSim::open_journal() {
    store_view_ = std::make_unique<ForgetfulStore>(*store_);
    Store* const rows = fault_ == Fault::recovery_point_lost ? store_view_.get() : store_.get();
    const auto directory_of = [](const auto&) { return std::string("data/topic-0"); };
    // Small enough to wrap around every few syncs.
    auto opened =
        open_prepared(undamaged_place({disk_view_.get(), rows, directory_of}, ++writer_id_),
                      14 * journal::block_bytes);
    if (opened.ok()) {
        journal_ = *std::move(opened);
        return true;
    }
    if (absl::IsUnavailable(opened.status())) crash();  // the power is off
    else fail("journal: " + base::message(opened.status()));
    return false;
}

void CleaningSim::sync_log() {
    auto taken = log_->take_sync();
    if (!taken) return;
    const bool shared = journal_ && journal_->accepts(*taken);
    const auto outcome = shared ? journal_->run({&*taken, 1}) : taken->run();
    log_->synced(*taken, outcome);
}

/// Also writes a checkpoint, so that the log notices the write-back.
void CleaningSim::write_back() {
    note("write back");
    journal_->write_back().IgnoreError();  // the next sync reports it
    log_->checkpoint(model_.high_watermark).IgnoreError();
}

}  // namespace storage::cleaner
