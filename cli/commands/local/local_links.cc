#include "absl/strings/str_cat.h"
#include "cli/commands/local/local.h"
#include "cli/local/faults.h"

namespace cli {
namespace {

using local::CommandLock;
using local::Faults;

/// The link between two brokers of the cluster.
struct Link {
    Directory directory;
    Common common;
    std::vector<int32_t> ends;

    base::Result<local::Cut> named() const {
        for (const int32_t id : ends) RETURN_IF_ERROR(directory.broker(id).status());
        if (ends[0] == ends[1])
            return base::invalid("a broker has no link to itself\nName two brokers.");
        return local::Cut::between(ends[0], ends[1]);
    }
    base::Status finish(const std::string& text) const {
        ASSIGN_OR_RETURN(const auto folders, local::find_brokers(directory.absolute()));
        RETURN_IF_ERROR(
            Faults(directory.absolute()).wait_until_applied(folders, common.deadline()));
        return print_local_result(directory, common.format, text);
    }
    base::Status finish(local::Cut link, const char* what) const {
        return finish(
            absl::StrCat("the link between broker ", link.a, " and broker ", link.b, " ", what));
    }
};

struct CutLink {
    Link link;

    base::Status run() const {
        ASSIGN_OR_RETURN(const local::Cut named, link.named());
        const std::string path = link.directory.absolute();
        ASSIGN_OR_RETURN(const CommandLock lock, CommandLock::take(path));
        ASSIGN_OR_RETURN(const bool done, Faults(path).cut(named));
        return link.finish(named, done ? "is cut" : "is cut already");
    }
};

struct HealLinks {
    Link link;

    base::Status run() const {
        const std::string path = link.directory.absolute();
        if (link.ends.empty()) {
            ASSIGN_OR_RETURN(const auto folders, local::find_brokers(path));
            ASSIGN_OR_RETURN(const CommandLock lock, CommandLock::take(path));
            RETURN_IF_ERROR(Faults(path).heal_all());
            for (const local::BrokerFolder& folder : folders)
                RETURN_IF_ERROR(heal_local_disk(link.directory, link.common, folder));
            return link.finish("all links are whole");
        }
        ASSIGN_OR_RETURN(const local::Cut named, link.named());
        ASSIGN_OR_RETURN(const CommandLock lock, CommandLock::take(path));
        ASSIGN_OR_RETURN(const bool done, Faults(path).heal(named));
        return link.finish(named, done ? "is whole again" : "was not cut");
    }
};

}  // namespace

void add_local_links(CLI::App& local, Chosen& chosen) {
    auto [cut, cut_options] = add_command<CutLink>(
        local, chosen, "cut", "Cut the network between two brokers, until healed");
    cut_options->link.directory.add_option(*cut);
    add_format_option(*cut, cut_options->link.common);
    cut->add_option("ID", cut_options->link.ends, "The two brokers")
        ->required()
        ->expected(2)
        ->check(at_least(0));

    auto [heal, heal_options] =
        add_command<HealLinks>(local, chosen, "heal", "Restore the network between two brokers");
    heal_options->link.directory.add_option(*heal);
    add_format_option(*heal, heal_options->link.common);
    heal->add_option("ID", heal_options->link.ends,
                     "The two brokers (default: all cuts, aimed faults and disk faults)")
        ->expected(2)
        ->check(at_least(0));
}

}  // namespace cli
