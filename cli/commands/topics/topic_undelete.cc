// topic undelete and topic erase.
#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/deleted_topics.h"
#include "cli/cluster/overview.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "cli/terminal/time_text.h"
#include "common/base/contains.h"
#include "common/io/shard.h"

namespace cli {
namespace {

using DeletedTopicAction = kafka::AlterDeletedTopicRequest::Action;

struct DeletedTopicChoice {
    std::string name;
    std::string id;
    bool dry_run = false;

    void add_options(CLI::App& command) {
        command.add_option("TOPIC", name, "The name that it had")->required();
        command.add_option("--id", id, "Which of several, from topic list --deleted");
        command.add_flag("--dry-run", dry_run, "Only check, and show what would happen");
    }

    /// Never empty.
    base::Result<std::vector<DeletedTopic>> find(KafkaClient& client) const {
        ASSIGN_OR_RETURN(auto found, describe_deleted_topics(client, name));
        std::erase_if(found.topics, [&](const DeletedTopic& topic) {
            return !id.empty() && topic.topic_id.to_string() != id;
        });
        if (!found.topics.empty()) return std::move(found.topics);
        const std::string missing =
            "there is no deleted topic '" + name + "'" + (id.empty() ? "" : " with the id " + id);
        if (found.retention_ms == 0)
            return base::not_found(missing + ", as " + std::string(keeps_no_deleted_topics));
        return base::not_found(missing +
                               "\nIt may have expired, or been erased for its disk space; the "
                               "controller's log says so. To see all: moldau topic list --deleted");
    }
};

std::string deletion_text(const DeletedTopic& topic) {
    return "id " + topic.topic_id.to_string() + ", " + counted(topic.partitions, "partition") +
           ", deleted " + utc_text(topic.deleted_ms);
}

struct TopicUndelete {
    Common common;
    DeletedTopicChoice choice;
    std::string new_name;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const DeletedTopic topic, find_one(client));
        const std::string& name = new_name.empty() ? topic.name : new_name;
        warn_of_expiry(topic, name);
        const base::Status status = alter_deleted_topic(
            client, {DeletedTopicAction::undelete, topic.topic_id, name, choice.dry_run},
            "can't undelete '" + topic.name + "'");
        if (absl::IsAlreadyExists(status))
            return base::already_exists(base::message(status) +
                                        "\nChoose another name with --as. Or stop the clients that "
                                        "create the topic, and delete it first.");
        RETURN_IF_ERROR(status);
        print(topic, name);
        if (choice.dry_run) return base::ok();
        return client.retry([&] { return check_leaders(client, topic, name); });
    }

    base::Result<DeletedTopic> find_one(KafkaClient& client) const {
        ASSIGN_OR_RETURN(auto topics, choice.find(client));
        if (topics.size() == 1) return std::move(topics.front());
        std::string text = "several deleted topics had the name '" + choice.name + "'";
        for (const DeletedTopic& topic : topics) text += "\n" + deletion_text(topic);
        return base::precondition(text + "\nChoose one with --id.");
    }

    static void warn_of_expiry(const DeletedTopic& topic, const std::string& name) {
        const int64_t retention_ms = topic.record_retention_ms;
        if (retention_ms < 0 || io::wall_clock() - topic.deleted_ms < retention_ms) return;
        print_warning("the topic was deleted longer ago than its retention.ms=" +
                      std::to_string(retention_ms) +
                      ", so the next retention check removes its messages. To keep them, run this "
                      "right after the undeletion: moldau topic alter " +
                      name + " --set retention.ms=-1");
    }

    void print(const DeletedTopic& topic, const std::string& name) const {
        if (common.format == Format::json) {
            Json json = deleted_topic_json(topic);
            json["name"] = name;
            print_json({{"undeleted", std::move(json)}, {"dry_run", choice.dry_run}});
        } else {
            std::printf("%s %s%s (%s)\n", choice.dry_run ? "would undelete" : "undeleted",
                        topic.name.c_str(), name == topic.name ? "" : (" as " + name).c_str(),
                        deletion_text(topic).c_str());
        }
        if (!topic.lost_partitions.empty())
            print_warning("partitions " + joined(topic.lost_partitions) +
                          " stay offline: their in-sync replicas were lost or unregistered after "
                          "the deletion. To serve what is left: moldau partition elect --unclean");
    }

    static base::Status check_leaders(KafkaClient& client, const DeletedTopic& deleted,
                                      const std::string& name) {
        ASSIGN_OR_RETURN(const auto metadata, complete_metadata(client));
        std::vector<int32_t> waiting;
        for (const auto& topic : metadata.topics)
            for (const auto& p : topic.partitions)
                if (topic.name == name && p.leader_id < 0 &&
                    !base::contains(deleted.lost_partitions, p.partition_index))
                    waiting.push_back(p.partition_index);
        if (waiting.empty()) return base::ok();
        return absl::AbortedError("'" + name + "' is undeleted, but partitions " + joined(waiting) +
                                  " have no leader yet\nFor the brokers that they wait for: "
                                  "moldau cluster status");
    }
};

struct TopicErase {
    Common common;
    DeletedTopicChoice choice;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto topics, choice.find(client));
        auto erased = Json::array();
        base::Status status;
        for (const DeletedTopic& topic : topics) {
            status = erase(client, topic);
            if (!status.ok()) break;
            erased.push_back(deleted_topic_json(topic));
            if (common.format == Format::table)
                std::printf("%s %s (%s)\n", choice.dry_run ? "would erase" : "erased",
                            topic.name.c_str(), deletion_text(topic).c_str());
        }
        if (common.format == Format::json && !erased.empty())
            print_json({{"erased", std::move(erased)}, {"dry_run", choice.dry_run}});
        return status;
    }

    base::Status erase(KafkaClient& client, const DeletedTopic& topic) const {
        const base::Status status = alter_deleted_topic(
            client, {DeletedTopicAction::erase, topic.topic_id, "", choice.dry_run},
            "can't erase '" + topic.name + "'");
        // It may have expired meanwhile, or an earlier attempt has succeeded.
        return absl::IsNotFound(status) ? base::ok() : status;
    }
};

}  // namespace

void add_topic_undelete(CLI::App& topic, Chosen& chosen) {
    auto [undelete, undelete_options] = add_client_command<TopicUndelete>(
        topic, chosen, "undelete", "Bring a deleted topic back, with its groups' offsets");
    undelete_options->choice.add_options(*undelete);
    undelete->add_option("--as", undelete_options->new_name, "Another name");

    auto [erase, erase_options] = add_client_command<TopicErase>(
        topic, chosen, "erase", "Permanently erase the deleted topics of a name");
    erase_options->choice.add_options(*erase);
}

}  // namespace cli
