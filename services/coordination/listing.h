// Lists the contents of all coordinators on this broker, one page per event loop iteration.
#pragma once
#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/function.h"
#include "common/io/shard.h"
#include "common/kafka/errors.h"
#include "services/coordination/directory.h"

namespace coordination {

/// The rows that one coordinator lists in one iteration.
template <class Row>
struct Page {
    kafka::ErrorCode error = kafka::ErrorCode::none;
    std::vector<Row> rows = {};
    std::optional<std::string> next = {};  // the first key of the next page; nullopt on the last
};

template <class Row>
struct Listing {
    // `coordinator_load_in_progress` if some rows may be missing.
    kafka::ErrorCode error = kafka::ErrorCode::none;
    std::vector<std::vector<Row>> pages;
    size_t size = 0;

    /// Takes time in proportion to `size`.
    std::vector<Row> rows() && {
        std::vector<Row> all;
        all.reserve(size);
        for (auto& page : pages) std::ranges::move(page, std::back_inserter(all));
        return all;
    }
};

/// One request for a Listing. Calls `Page<Row> Coordinator::list(request, from)` on the shards of
/// the coordinators, and `keep` and `done` on `home`.
template <class Coordinator, class Request, class Row>
struct Lister {
    Directory<Coordinator>& directory;
    io::Shard& home;
    Request request;
    base::Function<bool(const Row&)> keep;
    base::Function<void(Listing<Row>)> done;
    Listing<Row> listing = {};
    int32_t partition = 0;
    std::string from = {};

    static void run(Lister lister) { request_page(std::make_unique<Lister>(std::move(lister))); }

  private:
    static void request_page(std::unique_ptr<Lister> self) {
        auto& directory = self->directory;
        const int32_t partition = self->partition;
        if (partition >= directory.partitions()) return self->done(std::move(self->listing));
        directory.at(partition, [self = std::move(self)](Coordinator* c) mutable {
            auto page = c != nullptr ? c->list(self->request, self->from)
                                     : Page<Row>{kafka::ErrorCode::not_coordinator};
            auto& home = self->home;
            home.post([self = std::move(self), page = std::move(page)]() mutable {
                self->add(std::move(page));
                request_page(std::move(self));
            });
        });
    }

    void add(Page<Row> page) {
        // A partition that is not led here is listed by another broker, but one that moved between
        // two pages may be missed.
        const bool elsewhere = page.error == kafka::ErrorCode::not_coordinator && from.empty();
        if (page.error != kafka::ErrorCode::none && !elsewhere)
            listing.error = kafka::ErrorCode::coordinator_load_in_progress;
        std::erase_if(page.rows, [&](const Row& row) { return !keep(row); });
        listing.size += page.rows.size();
        listing.pages.push_back(std::move(page.rows));
        if (!page.next) ++partition;
        from = page.next.value_or("");
    }
};

}  // namespace coordination
