#include "cli/commands/common/offset_changes.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"

namespace cli {

base::Result<OffsetListing> OffsetChange::resolve(KafkaClient& client,
                                                  const std::vector<Topic>& topics,
                                                  Position position) const {
    OffsetQuery query{.partitions = {}, .positions = {position}};
    ASSIGN_OR_RETURN(query.partitions, select_partitions(topics, partitions));
    ASSIGN_OR_RETURN(OffsetListing available, list_available_offsets(client, query));
    if (dry_run || available.errors.empty()) return available;
    print_warning("waiting for " + errors_text(available.errors));
    auto all = list_all_offsets(client, std::move(query));
    if (all.ok()) return all;
    return base::Status(all.status().code(),
                        base::message(all.status()) +
                            "\nNothing was changed. To select the other partitions: --partition");
}

void add_offset_change_options(CLI::App& command, OffsetChange& to, const std::string& yes_help) {
    command.add_option("--to", to.to, position_help)->type_name("POSITION")->required();
    each_once(command.add_option("-p,--partition", to.partitions,
                                 "Only this one, any number of times (default: all)"))
        ->check(at_least(0));
    command.add_flag("--dry-run", to.dry_run, "Only print what would change");
    command.add_flag("-y,--yes", to.yes, yes_help);
}

void print_partition_rows(Format format, std::vector<std::string> head,
                          nlohmann::ordered_json rows) {
    auto& list = rows.get_ref<nlohmann::ordered_json::array_t&>();
    std::ranges::sort(list, {}, [](const nlohmann::ordered_json& row) {
        return TopicPartition{row.at("topic").get<std::string>(),
                              row.at("partition").get<int32_t>()};
    });
    if (format == Format::json) {
        print_json(rows);
        return;
    }
    Table table(std::move(head));
    for (const auto& row : list) {
        std::vector<std::string> cells;
        for (const auto& cell : row) {
            if (cell.is_string()) cells.push_back(cell.get<std::string>());
            else cells.push_back(cell.is_null() ? "-" : cell.dump());
        }
        table.add(std::move(cells));
    }
    table.print();
}

base::Status finish_dry_run(const OffsetListing& listing) {
    print_note("dry run: nothing was changed");
    if (listing.errors.empty()) return base::ok();
    return base::unavailable("the offsets are unknown for " + errors_text(listing.errors));
}

}  // namespace cli
