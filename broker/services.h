#pragma once
#include "broker/settings.h"
#include "broker/shard/local.h"
#include "broker/shard/memory.h"

namespace io {
class Shards;
}
namespace replication {
class Partitions;
}
namespace groups {
class Coordinators;
}
namespace share {
class Leaders;
class StateClient;
}  // namespace share
namespace transactions {
class Coordinators;
}

namespace broker {

class Access;
class BackupService;
class ClientUsage;
class ControllerLink;
class FairWorker;
class MetadataFollower;
class ProducerIds;
class SchemaRegistry;
class SchemaValidator;
class ShareStateLinks;
class TransactionLinks;
namespace rpc {
class Forwarder;
}

/// The parts of the broker that requests are handled with. All outlive every connection.
struct Services {
    const Settings& settings;
    io::Shards& shards;
    replication::Partitions& partitions;
    groups::Coordinators& groups;
    transactions::Coordinators& transactions;
    TransactionLinks& transaction_links;
    ControllerLink& controller;
    MetadataFollower& metadata;
    ProducerIds& producer_ids;
    Memory& memory;
    const Access& access;
    ClientUsage& usage;
    rpc::Forwarder& forwarder;
    ShareStateLinks& share_state_links;
    share::StateClient* share_state;              // `share_state_links`, unless a test replaces it
    share::Leaders* share_leaders = nullptr;      // set later, as it depends on the others
    SchemaValidator* schema_validator = nullptr;  // likewise
    SchemaRegistry* schema_registry = nullptr;    // likewise
    FairWorker* request_worker = nullptr;         // likewise; runs the costly parts of requests
    BackupService* backups = nullptr;             // likewise
};

}  // namespace broker
