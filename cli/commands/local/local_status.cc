#include <cmath>
#include <nlohmann/json.hpp>

#include <cstdio>
#include "cli/commands/local/local.h"
#include "cli/local/api.h"
#include "cli/local/cluster.h"
#include "cli/local/faults.h"
#include "cli/local/faulty_disk.h"
#include "cli/local/security.h"
#include "cli/terminal/output.h"

namespace cli {
namespace {

using local::BrokerFolder;

struct Status {
    Directory directory;
    Common common;

    base::Status run() const { return print_local_status(directory, common.format); }

    static base::Status print(const Directory& directory, Format format, bool find_controller) {
        ASSIGN_OR_RETURN(const auto folders, local::find_brokers(directory.absolute()));
        Table table({"BROKER", "STATE", "ROLE", "PID", "ADDRESS", "HTTP", "REGISTRY", "UPTIME",
                     "MEMORY", "CUT FROM", "DATA"});
        auto json = Json::array();
        const local::Faults faults(directory.absolute());
        const auto cuts = faults.read();
        const auto controller =
            find_controller ? local::active_controller(local::members(folders)) : std::nullopt;
        for (const BrokerFolder& folder : folders) add(folder, controller, cuts, table, json);
        const auto armed = faults.armed();
        for (Json& row : json) {
            row["aimed_faults"] = Json::array();
            for (const broker::ArmedRule& one : armed)
                if (!one.rule.broker || row["broker"] == *one.rule.broker)
                    row["aimed_faults"].push_back(one.text);
        }
        print_table_or_json(format, table, json);
        if (format == Format::json) return base::ok();
        for (const broker::ArmedRule& one : armed)
            std::printf("aimed fault %u is armed: %s\n", one.id, displayable(one.text).c_str());
        for (const BrokerFolder& folder : folders)
            if (const std::string fault = name_of(local::FaultyDisk(folder).fault());
                !fault.empty())
                std::printf("the disk of broker %d is %s\n", folder.id(), fault.c_str());
        return base::ok();
    }

    static void add(const BrokerFolder& folder, std::optional<int32_t> controller,
                    const std::vector<local::Cut>& cuts, Table& table, Json& json) {
        const auto settings = folder.settings();
        const auto process = folder.process();
        const bool runs = process.has_value();
        const local::Look look =
            runs ? local::look(*process).value_or(local::Look{}) : local::Look{};
        const std::string state = !runs ? "stopped" : look.paused ? "paused" : "running";
        Json row{{"broker", folder.id()}, {"state", state}};
        row["pid"] = runs ? Json(process->pid) : nullptr;
        row["address"] = settings.ok() ? Json(settings->client_address()) : nullptr;
        const std::string http = settings.ok() ? local::http_address(*settings) : "";
        row["http"] = http.empty() ? nullptr : Json(http);
        const std::string registry = settings.ok() ? local::registry_url({folder, *settings}) : "";
        row["schema_registry"] = registry.empty() ? nullptr : Json(registry);
        row["console"] = http.empty() ? nullptr : Json(local::local_url(http) + "/console/");
        const uint16_t grpc = settings.ok() ? settings->controller_port : 0;
        row["grpc"] = grpc == 0 ? nullptr : Json("localhost:" + std::to_string(grpc));
        const local::Security security(folder.cluster_path());
        row["command_config"] = security.is_enabled() ? Json(security.client_path()) : nullptr;
        row["uptime_seconds"] = runs ? Json(std::round(look.uptime_seconds * 100) / 100) : nullptr;
        row["memory_bytes"] = runs ? Json(look.resident_bytes) : nullptr;
        row["controller"] = controller ? Json(controller == folder.id()) : nullptr;
        std::vector<int32_t> cut_from;
        for (const local::Cut& cut : cuts)
            if (cut.of(folder.id())) cut_from.push_back(cut.other(folder.id()));
        row["cut_from"] = cut_from;
        const std::string disk_fault = name_of(local::FaultyDisk(folder).fault());
        row["disk_fault"] = disk_fault.empty() ? nullptr : Json(disk_fault);
        const std::string api =
            settings.ok() ? local::api_url(folder.cluster_path(), settings->client_host()) : "";
        row["api"] = api.empty() ? nullptr : Json(api);
        row["data"] = folder.data_path();
        row["log"] = folder.log_path();
        table.add({std::to_string(folder.id()), state,
                   controller == folder.id() ? "controller" : "-",
                   runs ? std::to_string(process->pid) : "-",
                   settings.ok() ? row["address"].get<std::string>() : "-",
                   http.empty() ? "-" : http, registry.empty() ? "-" : registry,
                   runs ? std::to_string(static_cast<int64_t>(look.uptime_seconds)) + " s" : "-",
                   runs ? bytes_text(look.resident_bytes) : "-",
                   cut_from.empty() ? "-" : joined(cut_from), folder.data_path()});
        json.push_back(std::move(row));
    }
};

}  // namespace

base::Status print_local_status(const Directory& directory, Format format) {
    return Status::print(directory, format, /*find_controller=*/true);
}

base::Status print_local_result(const Directory& directory, Format format,
                                const std::string& text) {
    if (format == Format::json) return Status::print(directory, format, /*find_controller=*/false);
    std::puts(text.c_str());
    return base::ok();
}

void add_local_status(CLI::App& local, Chosen& chosen) {
    auto [command, status] =
        add_command<Status>(local, chosen, "status", "Show the brokers' processes");
    status->directory.add_option(*command);
    add_format_option(*command, status->common);
}

}  // namespace cli
