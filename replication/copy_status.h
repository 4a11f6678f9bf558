#pragma once
#include <string>

#include "common/kafka/errors.h"
#include "replication/replica/types.h"

namespace replication {

/// Whether a link copies a partition from another cluster, and which writes that permits. Pure.
class CopyStatus {
  public:
    void assign(const replica::Copy& copy) {
        mode_ = copy.mode;
        link_ = copy.link;
        follows_source_start_ = is_copy() && copy.follows_start;
    }

    bool is_copy() const { return mode_ != Mode::writable; }
    bool accepts_copies() const { return mode_ == Mode::copying || mode_ == Mode::draining; }
    bool is_stopping() const { return mode_ == Mode::stopping; }
    /// Whether the source's retention replaces the partition's own.
    bool follows_source_start() const { return follows_source_start_; }
    /// The link's name, while this is a copy.
    const std::string& link() const { return link_; }

    /// The error for a client that writes to a copy. It is retriable during a promotion.
    kafka::Error read_only() const {
        if (mode_ == Mode::draining || mode_ == Mode::stopping)
            return {kafka::ErrorCode::not_enough_replicas,
                    "the topic is read-only until link '" + link_ + "' has promoted it"};
        return {kafka::ErrorCode::policy_violation,
                "the topic is a read-only copy of link '" + link_ +
                    "': write to its source, or run `moldau link promote " + link_ + "`"};
    }

  private:
    using Mode = replica::Copy::Mode;

    Mode mode_ = Mode::writable;
    bool follows_source_start_ = false;
    std::string link_;
};

}  // namespace replication
