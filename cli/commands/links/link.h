#pragma once
#include <string>
#include <vector>

#include "cli/commands/common/options.h"
#include "cli/links/link_flags.h"
#include "cli/links/link_requests.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"

// The parts that the files of `moldau link` share.
namespace cli {

/// The base of commands that concern one link.
struct LinkCommand {
    Common common;
    std::string name;
    std::vector<std::string> topics;  // empty: the whole link

    /// A request for these topics.
    kafka::AlterLinkRequest request_for(LinkAction) const;
    /// Returns the topics that it changed.
    base::Result<std::vector<std::string>> send(const kafka::AlterLinkRequest&) const;
    base::Result<DescribedLink> describe() const;
    /// --topic, which names topics of the link.
    void add_topic_option(CLI::App& command);
};

template <class Options>
auto add_link_command(CLI::App& parent, Chosen& chosen, const std::string& name,
                      const std::string& text) {
    auto added = add_client_command<Options>(parent, chosen, name, text);
    added.first->add_option("LINK", added.second->name, "The link's name")->required();
    return added;
}

/// --source and --source-config. Returns the former.
CLI::Option* add_source_options(CLI::App& command, LinkFlags& to);
/// The patterns, --from, --rate and --set.
void add_link_flags(CLI::App& command, LinkFlags& to);

/// --wait and --no-wait of commands that begin copying. By default they wait on a terminal.
class CopyWait {
  public:
    void attach(CLI::App& command);
    /// Waits if it should, and prints the link. As JSON, it includes the fields of `extra`.
    base::Status finish(const LinkCommand&, const Json* extra = nullptr) const;

  private:
    bool wait_ = false, no_wait_ = false;
    WaitLimit limit_;
};

/// Prompts on a terminal, and fails elsewhere.
base::Status confirm_loss(const std::string& effect, const std::string& action);

void add_link_cut_over(CLI::App& parent, Chosen& chosen);  // promote and failover
void add_link_reverse(CLI::App& parent, Chosen& chosen);
void add_link_checks(CLI::App& parent, Chosen& chosen);  // check and verify

}  // namespace cli
