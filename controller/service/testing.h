#pragma once
#include <memory>
#include <string>
#include <utility>

#include "common/base/check.h"
#include "common/metadata/delta.h"
#include "common/metadata/records.h"
#include "controller/decisions/features.h"
#include "controller/quorum/log_store.h"
#include "controller/service/any_request.h"
#include "controller/service/requests.h"
#include "controller/service/service.h"
#include "proto/metadata.pb.h"

namespace controller {

inline constexpr char kTestAddress[] = "here:19092";

inline quorum::LogStore::Options test_log_options(std::string cluster_id) {
    quorum::LogStore::Options options;
    options.id = 0;
    options.cluster_id = std::move(cluster_id);
    options.address = kTestAddress;
    options.draw = [n = uint64_t{40}]() mutable { return ++n; };
    return options;
}

/// The log of the only controller of a cluster, which it founds with the first call.
inline base::Result<quorum::LogStore::Opened> open_only_log(storage::Store& store,
                                                            const std::string& cluster_id) {
    ASSIGN_OR_RETURN(auto opened, quorum::LogStore::open(store, test_log_options(cluster_id)));
    if (opened.stored.last > 0 || !opened.stored.snapshot.configuration.voters.empty())
        return opened;
    raft::Configuration configuration;
    configuration.voters[opened.log->self()] = kTestAddress;
    ASSIGN_OR_RETURN(opened.stored, opened.log->found(cluster_id, configuration));
    return opened;
}

inline kafka::BrokerRegistrationRequest registration_of(const std::string& cluster_id,
                                                        const base::Uuid& process) {
    kafka::BrokerRegistrationRequest out;
    out.cluster_id = cluster_id;
    out.incarnation_id = process;
    for (const auto& [name, range] : metadata::supported_features())
        out.features.push_back({name, range.least, range.most});
    return out;
}

/// Has a request decided; `reply` gets a kafka::Outcome<Service::Answered<Response>> on `on`.
template <class Request, class Reply>
void submit(Service& service, Request request, io::Shard& on, Reply reply, Requester client = {}) {
    const auto asked = any_request(std::move(request));
    service.submit(asked, on, make_completion(asked, std::move(reply)), std::move(client),
                   Request::api.versions.to);
}

/// The state that the log of an only controller gives: all that is in it is committed.
inline base::Result<metadata::ImagePtr> image_of(storage::Store& store) {
    ASSIGN_OR_RETURN(const auto opened, quorum::LogStore::open(store, test_log_options("")));
    metadata::Delta delta{opened.image};
    metadata::LogPosition at = opened.image->position();
    ASSIGN_OR_RETURN(const auto entries,
                     opened.log->entries(at.index + 1, opened.stored.last + 1, SIZE_MAX));
    for (const auto& entry : entries) {
        at = {at.index + 1, entry.term};
        if (entry.kind != raft::EntryKind::data) continue;
        metadata::v1::Entry parsed;
        if (!parsed.ParseFromString(entry.data)) return base::data_loss("an entry");
        for (const auto& record : parsed.records()) RETURN_IF_ERROR(delta.replay(record));
    }
    return delta.apply(at);
}

}  // namespace controller
