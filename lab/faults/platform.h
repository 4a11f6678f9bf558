#pragma once
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "lab/cluster/watch.h"
#include "lab/faults/target.h"

namespace cli::trial {

/// Whether it can stand in a command as it is: others say how hosts and containers are called.
bool is_plain(std::string_view text);

/// What runs the brokers of a cluster that somebody else started, in containers or pods: it tells
/// which of them is which broker, and by what command a deed is done to one.
class Platform {
  public:
    using Names = std::map<int32_t, std::string>;  // by the broker's id

    /// docker, podman, kubernetes or kubernetes:NAMESPACE. kInvalidArgument: it is none of these.
    static base::Result<Platform> parse(const std::string& text);

    const std::string& text() const { return text_; }
    /// A command that prints what names() reads.
    std::string question() const;
    /// The container or pod of each broker: that to which the address leads by which the broker
    /// tells clients to reach it. kFailedPrecondition: there is none, or several, and a fault might
    /// hit somebody else; or it would not come back.
    base::Result<Names> names(const std::vector<Watch::Broker>&, const std::string& answer) const;
    /// For a shell, with {name} and {other_name} for what names() has. kFailedPrecondition, with
    /// the reason: it is not possible there.
    base::Result<std::string> command(Deed) const;
    /// Whether it replaces by itself what has ended, so soon that it may never be seen to be gone.
    bool replaces_ended() const { return pods_; }

  private:
    std::string text_;
    std::string program_;  // with the options that each call of it has
    bool pods_ = false;
};

}  // namespace cli::trial
