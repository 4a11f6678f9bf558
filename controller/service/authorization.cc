#include "controller/service/authorization.h"

#include "common/config/group_options.h"
#include "common/kafka/printable.h"
#include "controller/service/denial.h"

namespace controller {

namespace {

constexpr kafka::Right delete_topic_right = kafka::right(
    kafka::ApiKey::delete_topics, rights::Operation::remove, rights::ResourceType::topic);
constexpr kafka::Right describe_deleted_topic_right = kafka::right(
    kafka::ApiKey::delete_topics, rights::Operation::describe, rights::ResourceType::topic);

template <class Request>
auto take_refused_topics(RightsCheck& check, const kafka::Right& right, Request& request) {
    typename ResponseTo<Request>::type out;
    take_refused_rows(
        request, &Request::topics,
        [&](const auto& topic) { return check.why_refused(right, topic.name); }, out);
    return out;
}

/// The options of a group that decide what brokers write to which topic on its behalf.
struct DeadLetterRoute {
    std::string topic;
    bool copies_records = false;

    /// Parses the value as the decision will, which also rejects an invalid one.
    void set(const std::string& name, const std::string& text) {
        const bool is_topic = name == "errors.deadletterqueue.topic.name";
        if (!is_topic && name != "errors.deadletterqueue.copy.record.enable") return;
        const auto value = base::parse(*config::group_options().find(name), text);
        if (is_topic) topic = value.ok() ? std::get<std::string>(*value) : "";
        else copies_records = value.ok() && std::get<bool>(*value);
    }
};

template <class Resource>
DeadLetterRoute route_after(const DeadLetterRoute& before, const Resource& group) {
    constexpr bool is_incremental = requires { group.configs.front().config_operation; };
    DeadLetterRoute after = is_incremental ? before : DeadLetterRoute{};
    for (const auto& change : group.configs) {
        bool deletes = false;
        if constexpr (is_incremental) deletes = change.config_operation == 1;
        after.set(change.name, deletes ? "" : change.value.value_or(""));
    }
    return after;
}

/// Brokers write dead letters with their own rights, so the client that routes them must have the
/// rights instead. A route that stays as it is, or carries less, needs none.
template <kafka::ApiKey api, class Resource>
std::optional<kafka::Error> why_route_refused(RightsCheck& check, const Resource& group) {
    constexpr auto to_write =
        kafka::right(api, rights::Operation::write, rights::ResourceType::topic);
    constexpr auto to_read =
        kafka::right(api, rights::Operation::read, rights::ResourceType::group);
    DeadLetterRoute before;
    for (const auto& [name, value] : check.image().group_configs(group.resource_name))
        before.set(name, value);
    const DeadLetterRoute after = route_after(before, group);
    const bool begins_to_copy = after.copies_records && !before.copies_records;
    if (after.topic.empty() || (after.topic == before.topic && !begins_to_copy))
        return std::nullopt;
    auto error = check.why_refused(to_write, after.topic);
    if (!error && after.copies_records) error = check.why_refused(to_read, group.resource_name);
    if (error)
        error->message += ", to send the group's dead letters to " + kafka::printable(after.topic);
    return error;
}

template <class Request>
auto take_refused_configs(RightsCheck& check, Request& request) {
    typename ResponseTo<Request>::type out;
    take_refused_rows(
        request, &Request::resources,
        [&](const auto& resource) {
            const auto [right, name] =
                kafka::config_right<Request::api.key, rights::Operation::alter_configs>(
                    resource.resource_type, resource.resource_name);
            auto error = check.why_refused(right, name);
            if (error || right.on != rights::ResourceType::group) return error;
            return why_route_refused<Request::api.key>(check, resource);
        },
        out);
    return out;
}

/// As in Kafka's ControllerApis.deleteTopics, a name needs DESCRIBE as well as DELETE, and DESCRIBE
/// is enough to learn that the topic does not exist.
std::optional<kafka::Error> why_undeletable(RightsCheck& check, const std::string& name) {
    if (!check.image().topic(name) && check.may(describe_deleted_topic_right, name) &&
        !check.may(delete_topic_right, name))
        return kafka::Error{kafka::ErrorCode::unknown_topic_or_partition,
                            "there is no topic " + name};
    if (auto error = check.why_refused(delete_topic_right, name)) return error;
    return check.why_refused(describe_deleted_topic_right, name);
}

}  // namespace

ControllerCheck::ControllerCheck(const metadata::Image& image, const Requester& client,
                                 const std::optional<rights::Authorizer::Settings>& fallback)
    : RightsCheck(image, client.principal), client_{client.principal, client.host, client.groups} {
    if (client.principal.empty() || client.acl_check == AclCheck::none) return;
    if (client.acl_check != AclCheck::unspecified) {
        rights::Authorizer::Settings settings;
        settings.allow_if_no_acl = client.acl_check == AclCheck::allow_if_no_acl;
        authorizer_.emplace(std::move(settings), image.acls());
    } else if (fallback) {
        authorizer_.emplace(*fallback, image.acls());
    }
}

bool ControllerCheck::may(const kafka::Right& right, std::string_view name) const {
    return !authorizer_ || kafka::decide(*authorizer_, client_, right, name).allowed;
}

std::optional<kafka::Error> ControllerCheck::why_refused(const kafka::Right& right,
                                                         std::string_view name) {
    if (!authorizer_) return std::nullopt;
    const auto decision = kafka::decide(*authorizer_, client_, right, name);
    if (decision) return std::nullopt;
    if (first_denial_.empty())
        first_denial_ = describe_decision(client_, right, name, decision) + "; " +
                        describe_remedy(client_, right, name, decision);
    return denial_error(right, kafka::refusal(right, decision));
}

kafka::CreateTopicsResponse take_refused(RightsCheck& check, kafka::CreateTopicsRequest& request) {
    constexpr auto to_create = kafka::right(kafka::ApiKey::create_topics, rights::Operation::create,
                                            rights::ResourceType::topic);
    return take_refused_topics(check, to_create, request);
}

kafka::CreatePartitionsResponse take_refused(RightsCheck& check,
                                             kafka::CreatePartitionsRequest& request) {
    constexpr auto to_alter = kafka::right(kafka::ApiKey::create_partitions,
                                           rights::Operation::alter, rights::ResourceType::topic);
    return take_refused_topics(check, to_alter, request);
}

/// Kafka shuffles the results, so that their order does not reveal which topics exist. Here the
/// order does not depend on that for a client that may not describe them.
kafka::DeleteTopicsResponse take_refused(RightsCheck& check, kafka::DeleteTopicsRequest& request) {
    kafka::DeleteTopicsResponse out;
    take_refused_rows(
        request, &kafka::DeleteTopicsRequest::topics,
        [&](const auto& row) -> std::optional<kafka::Error> {
            if (row.name) return why_undeletable(check, *row.name);
            const auto topic = check.image().topic(row.topic_id);
            return topic ? check.why_refused(delete_topic_right, topic->name) : std::nullopt;
        },
        out);
    for (auto& row : out.responses) {
        const auto topic = row.name ? nullptr : check.image().topic(row.topic_id);
        if (topic && check.may(describe_deleted_topic_right, topic->name)) row.name = topic->name;
    }
    take_refused_rows(
        request, &kafka::DeleteTopicsRequest::topic_names,
        [&](const std::string& name) { return why_undeletable(check, name); }, out);
    return out;
}

kafka::AlterConfigsResponse take_refused(RightsCheck& check, kafka::AlterConfigsRequest& request) {
    return take_refused_configs(check, request);
}

kafka::IncrementalAlterConfigsResponse take_refused(
    RightsCheck& check, kafka::IncrementalAlterConfigsRequest& request) {
    return take_refused_configs(check, request);
}

std::optional<kafka::Error> why_unauthorized(RightsCheck& check,
                                             const kafka::CreateDelegationTokenRequest& request) {
    constexpr auto for_other_owner =
        kafka::right(kafka::ApiKey::create_delegation_token, rights::Operation::create_tokens,
                     rights::ResourceType::user);
    const std::string name = request.owner_principal_name.value_or("");
    const std::string owner = request.owner_principal_type.value_or("") + ":" + name;
    if (name.empty() || owner == check.principal()) return std::nullopt;
    return check.why_refused(for_other_owner, owner);
}

}  // namespace controller
