#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "broker/settings.h"
#include "cli/commands/common/options.h"
#include "cli/local/folder.h"
#include "cli/node/configuration.h"
#include "cli/partitions/set_aside_records.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/time_text.h"
#include "common/io/posix_disk.h"

namespace cli {
namespace {

namespace aside = replication::set_aside;

struct AsideFile {
    std::string path;
    aside::Header header;
    uint64_t bytes = 0;
};

struct AsideFiles {
    std::vector<AsideFile> readable;  // sorted by topic, partition and first offset
    base::Status first_error;         // unreadable files must not hide the readable ones
};

/// Selects the files that a command operates on.
struct AsideSelection {
    Common common;
    Configuration configuration;
    std::string dir;
    std::string topic;  // empty: all
    std::optional<int32_t> partition;
    std::unique_ptr<io::Disk> disk = io::posix_disk();

    void add_options(CLI::App& command, bool needs_topic) {
        command.add_option("TOPIC", topic, needs_topic ? "Name" : "Name (default: every topic)")
            ->required(needs_topic);
        command.add_option("-p,--partition", partition, "Only this one (default: all)")
            ->check(at_least(0));
        add_configuration_options(command, configuration);
        command
            .add_option("--dir", dir,
                        "A log directory, or the directory of a local cluster (default: log.dirs "
                        "of the configuration)")
            ->excludes("--config", "--set");
        add_format_option(command, common);
    }

    base::Result<std::vector<std::string>> log_dirs() const {
        if (dir.empty()) {
            ASSIGN_OR_RETURN(const auto properties, configuration.read());
            return broker::settings_from(properties).log_dirs;
        }
        const auto brokers = local::find_brokers(dir);
        if (!brokers.ok()) return std::vector{dir};
        std::vector<std::string> out;
        for (const auto& broker : *brokers) out.push_back(broker.data_path());
        return out;
    }

    /// A wrong path must not look like a node that has lost nothing.
    base::Result<std::vector<std::string>> paths(const std::string& log_dir) const {
        if (!disk->exists(log_dir + "/meta.properties") &&
            !disk->exists(aside::directory_of(log_dir)))
            return base::not_found(log_dir +
                                   " is not a log directory, or is not readable\nRun this on the "
                                   "broker's machine with its --config, or with --dir: for "
                                   "moldau local, --dir .moldau");
        return aside::list(*disk, log_dir);
    }

    void add_file(const std::string& path, AsideFiles& to) const {
        const auto reader = aside::Reader::open(*disk, path);
        if (!reader.ok()) return to.first_error.Update(reader.status());
        const aside::Header& header = reader->header();
        if ((topic.empty() || header.topic == topic) &&
            (!partition || header.id.index == partition))
            to.readable.push_back({path, header, reader->bytes()});
    }

    base::Result<AsideFiles> find() const {
        ASSIGN_OR_RETURN(const auto dirs, log_dirs());
        AsideFiles out;
        for (const auto& log_dir : dirs) {
            const auto found = paths(log_dir);
            out.first_error.Update(found.status());
            if (!found.ok()) continue;
            for (const auto& path : *found) add_file(path, out);
        }
        if (out.readable.empty()) RETURN_IF_ERROR(out.first_error);
        std::ranges::stable_sort(out.readable, {}, [](const AsideFile& file) {
            return std::tie(file.header.topic, file.header.id.index, file.header.first);
        });
        return out;
    }

    base::Result<AsideFiles> find_nonempty() const {
        ASSIGN_OR_RETURN(auto out, find());
        if (!out.readable.empty()) return out;
        return base::not_found(absl::StrCat(
            "no records of '", topic, "'", partition ? absl::StrCat(" partition ", *partition) : "",
            " are set aside here\nTo see all: moldau partition set-aside list"));
    }
};

void print_files_json(const std::vector<AsideFile>& files) {
    auto out = nlohmann::ordered_json::array();
    for (const auto& [path, header, bytes] : files)
        out.push_back({{"topic", header.topic},
                       {"topic_id", header.id.topic.to_string()},
                       {"partition", header.id.index},
                       {"first_offset", header.first},
                       {"last_offset", header.end - 1},
                       {"records", header.records},
                       {"committed_records", header.committed_records},
                       {"complete", header.complete},
                       {"timestamp", header.written_at},
                       {"bytes", bytes},
                       {"file", path}});
    print_json(out);
}

void print_files_table(const std::vector<AsideFile>& files) {
    Table table({"TOPIC", "PARTITION", "OFFSETS", "RECORDS", "KNOWN-COMMITTED", "COMPLETE", "SIZE",
                 "SET ASIDE", "FILE"});
    for (const auto& [path, header, bytes] : files)
        table.add({header.topic, std::to_string(header.id.index),
                   absl::StrCat(header.first, "-", header.end - 1), std::to_string(header.records),
                   std::to_string(header.committed_records), header.complete ? "yes" : "no",
                   bytes_text(static_cast<int64_t>(bytes)), utc_text(header.written_at), path});
    table.print();
}

struct ListAside : AsideSelection {
    base::Status run() const {
        ASSIGN_OR_RETURN(const auto files, find());
        if (common.format == Format::json) print_files_json(files.readable);
        else if (files.readable.empty()) std::puts("no records are set aside");
        else print_files_table(files.readable);
        return files.first_error;
    }
};

struct ShowAside : AsideSelection {
    std::string format = R"(%p\t%o\t%T\t%k\t%h\t%s\n)";

    base::Status run() const {
        RETURN_IF_ERROR(check_record_format(format));
        ASSIGN_OR_RETURN(auto files, find_nonempty());
        SetAsideRecords records([this](const RecordView& record) {
            const std::string text =
                common.format == Format::json ? record_json(record) : record_text(record, format);
            std::fwrite(text.data(), 1, text.size(), stdout);
        });
        for (const AsideFile& file : files.readable) {
            const auto reader = aside::Reader::open(*disk, file.path);
            files.first_error.Update(reader.ok() ? records.read(*reader) : reader.status());
            if (!file.header.complete)
                print_remark(file.path + " lacks some of the truncated records");
        }
        if (records.aborted() > 0)
            print_remark("left out " + counted(records.aborted(), "aborted record"));
        if (records.undecided() > 0)
            print_remark("printed " + counted(records.undecided(), "transactional record") +
                         " whose outcome is unknown");
        if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0)
            return base::internal("the output can't be written");
        return files.first_error;
    }

    static void print_remark(const std::string& text) {
        std::fprintf(stderr, "%s\n", text.c_str());
    }
};

struct DeleteAside : AsideSelection {
    base::Status run() const {
        ASSIGN_OR_RETURN(const auto files, find_nonempty());
        for (const AsideFile& file : files.readable) {
            RETURN_IF_ERROR(disk->remove(file.path));
            if (common.format == Format::table)
                std::printf("deleted %s: %s\n", file.path.c_str(),
                            counted(file.header.records, "record").c_str());
        }
        if (common.format == Format::json) print_files_json(files.readable);
        return files.first_error;
    }
};

}  // namespace

void add_partition_set_aside(CLI::App& partition, Chosen& chosen) {
    CLI::App* set_aside = add_command_group(
        partition, "set-aside",
        "Records that followers on this machine kept when they truncated their logs");

    auto [list, list_options] =
        add_command<ListAside>(*set_aside, chosen, "list", "List the files of set-aside records");
    list_options->add_options(*list, false);

    auto [show, show_options] =
        add_command<ShowAside>(*set_aside, chosen, "show", "Print a topic's set-aside records");
    show_options->add_options(*show, true);
    show->add_option("-f,--format", show_options->format, std::string(record_format_help))
        ->capture_default_str();

    auto [remove, remove_options] = add_command<DeleteAside>(*set_aside, chosen, "delete",
                                                             "Delete a topic's set-aside records");
    remove_options->add_options(*remove, true);
}

}  // namespace cli
