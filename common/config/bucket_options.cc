#include "common/config/bucket_options.h"

#include "common/config/view.h"

namespace config {

namespace {

std::vector<base::Option> store_options() {
    using namespace base::option;
    using enum base::OptionScope;
    return {
        boolean(remote_storage_system_enable, false,
                "Whether topics may set remote.storage.enable. Set it on all nodes; brokers then "
                "need bucket.url."),
        int32(remote_fetch_max_wait_ms, 500,
              "How long a fetch waits for a download from the bucket. The download continues.")
            .at_least(1)
            .in(cluster),
        int64(remote_list_offsets_timeout_ms, 30'000,
              "How long a search by timestamp waits for the bucket, unless the request has a "
              "timeout.")
            .at_least(1)
            .in(cluster),
        string(bucket_url, "",
               "The cluster's place in an object store: s3://BUCKET/PREFIX, or the path of a "
               "folder that all brokers share.")
            .own(),
        string(bucket_endpoint, "",
               "The URL of an S3-compatible server, such as https://minio:9000. Empty: Amazon S3.")
            .own(),
        string(bucket_region, "us-east-1", "The region of the S3 bucket.").own(),
        string(bucket_addressing, "auto",
               "Whether requests name the bucket in their path or in their host. auto: in the host "
               "for Amazon S3, and in the path for bucket.endpoint.")
            .one_of({"auto", "path", "virtual-host"})
            .own(),
        string(bucket_sse, "default",
               "The server-side encryption that each upload requests. default: the bucket's own.")
            .one_of({"default", "AES256", "aws:kms"})
            .own(),
        string(bucket_sse_kms_key_id, "",
               "The id or ARN of the key for bucket.sse=aws:kms. Empty: the store chooses it.")
            .own(),
        string(bucket_credentials, "file",
               "Where the credentials for S3 are. file: in bucket.credentials.file. environment: "
               "in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. web-identity: they are requested "
               "with AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE. container: the role of an ECS "
               "task, or of EKS Pod Identity. instance: the role of an EC2 instance.")
            .one_of({"file", "environment", "web-identity", "container", "instance"})
            .own(),
        string(bucket_credentials_file, "",
               "A file with the lines aws_access_key_id=ID and aws_secret_access_key=KEY. It is "
               "read again every ten seconds.")
            .own(),
        string(bucket_ca_file, "",
               "A PEM file with the authorities that bucket.endpoint is verified by. Empty: the "
               "system's.")
            .own(),
        string(bucket_key_file, "",
               "A file of keys, each a line of 32 bytes in base64. The first encrypts new objects, "
               "and all decrypt. Empty: objects are not encrypted.")
            .own(),
        int64(bucket_cache_bytes, int64_t{256} << 20,
              "Memory for records that were downloaded from the bucket. Each shard gets an equal "
              "part, and at least 32 MiB. Under a memory limit, the default is at most an eighth "
              "of it.")
            .at_least(0)
            .own(),
    };
}

std::vector<base::Option> backup_options() {
    using namespace base::option;
    using enum base::OptionScope;
    return {
        int64(backup_check_interval_ms, int64_t{7} * 24 * 3600 * 1000,
              "Each backup downloads and checks a share of its older objects, so that all are "
              "checked within this time. Damaged ones are copied again. 0: it checks all.")
            .at_least(0)
            .in(cluster)
            .own(),
        list(backup_topics_include, "*",
             "The topics whose records are backed up; * matches any text. Internal topics always "
             "are.")
            .in(cluster)
            .own(),
        list(backup_topics_exclude, "",
             "Those of them that are not. A restore creates such topics without records.")
            .in(cluster)
            .own(),
        int64(backup_interval_ms, 0,
              "The time between scheduled backups, which need bucket.url and bucket.key.file. 0: "
              "there is no schedule.")
            .at_least(0)
            .in(cluster)
            .own(),
        int64(backup_retention_ms, int64_t{7} * 24 * 3600 * 1000,
              "How far back a cluster can be restored. A backup is deleted once a later one is "
              "older than this. -1: never.")
            .at_least(-1)
            .in(cluster)
            .own(),
    };
}

std::vector<base::Option> restore_options() {
    using namespace base::option;
    using enum base::OptionScope;
    return {
        boolean(restore_accept_gaps, false,
                "Whether a restored cluster gives up tiered records whose object in the backup is "
                "missing or damaged. Otherwise reading them fails.")
            .in(cluster)
            .own(),
        int64(retention_pause_start_ms, 0,
              "The time from this Unix time to retention.pause.end.ms does not count towards the "
              "age of earlier records and offsets. A restore sets it to the time of its backup.")
            .at_least(0)
            .in(cluster)
            .own(),
        int64(
            retention_pause_end_ms, 0,
            "See retention.pause.start.ms. A restored cluster sets it at its first start. 0: there "
            "is no pause.")
            .at_least(0)
            .in(cluster)
            .own(),
    };
}

}  // namespace

base::RetentionPause retention_pause(const ConfigView& configs) {
    return {configs.broker_int(retention_pause_start_ms),
            configs.broker_int(retention_pause_end_ms)};
}

std::vector<base::Option> bucket_options() {
    std::vector<base::Option> all = store_options();
    for (const auto& more : {backup_options(), restore_options()})
        all.insert(all.end(), more.begin(), more.end());
    return all;
}

std::vector<base::Option> tiered_topic_options() {
    using namespace base::option;
    const char* const no_lag = "a segment is uploaded once it is closed";
    return {
        boolean(remote_storage_enable, false,
                "Whether closed segments are uploaded to the bucket. retention.ms and "
                "retention.bytes then count the bucket and the disk together."),
        int64(local_retention_ms, same_as_retention,
              "With tiered storage, how long uploaded segments stay on disk. -2: as retention.ms.")
            .at_least(-2)
            .or_else("log.local.retention.ms"),
        int64(local_retention_bytes, same_as_retention,
              "With tiered storage, the size of a partition on disk above which uploaded segments "
              "are deleted there. -2: as retention.bytes.")
            .at_least(-2)
            .or_else("log.local.retention.bytes"),
        boolean(remote_copy_disable, false,
                "Stops the uploads. Records in the bucket stay readable until they expire."),
        boolean(remote_delete_on_disable, false,
                "Allows switching remote.storage.enable off, which deletes the topic's records in "
                "the bucket."),
        int64("remote.copy.lag.ms", 0, "How long a closed segment waits to be copied.")
            .at_least(-1)
            .without_effect(no_lag),
        int64("remote.copy.lag.bytes", 0,
              "Bytes of closed segments that accumulate before a segment is copied.")
            .at_least(-1)
            .without_effect(no_lag),
    };
}

}  // namespace config
