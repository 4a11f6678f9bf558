#include "broker/link/sync/parts.h"

#include <utility>

#include "broker/link/sync/group_options.h"
#include "broker/link/sync/rights.h"

namespace broker::linking {

namespace {

std::chrono::milliseconds sync_interval(const SyncContext& context) {
    return std::chrono::milliseconds(context.settings().sync_interval_ms);
}

}  // namespace

SyncParts::SyncParts(SyncContext& context)
    : topics(context),
      groups(context),
      topics_task(context.shard(), sync_interval(context),
                  [this](TopicSync::Done done) { topics.run(std::move(done)); }),
      groups_task(context.shard(),
                  std::chrono::milliseconds(context.settings().sync_groups_interval_ms),
                  [this, &context](GroupSync::Done done) {
                      groups.run([this, &context, done = std::move(done)](bool succeeded) mutable {
                          pace.observe(groups.outcome().copies, context.shard().now());
                          done(succeeded);
                      });
                  }) {
    const auto add = [&](SyncTask::Run run) {
        rights_tasks.push_back(
            std::make_unique<SyncTask>(context.shard(), sync_interval(context), std::move(run)));
    };
    if (context.settings().sync_acls)
        add([this, &context](base::Function<void(bool)> done) {
            sync_acls(context, topics.source_is_moldau(), std::move(done));
        });
    if (context.settings().sync_groups)
        add([&context](base::Function<void(bool)> done) {
            sync_group_options(context, std::move(done));
        });
    if (context.settings().sync_quotas)
        add([&context](base::Function<void(bool)> done) { sync_quotas(context, std::move(done)); });
}

void SyncParts::start() {
    // Until the topics exist there are no positions to sync, and no knowledge of the source's kind.
    topics_task.run_now([this] {
        groups_task.run_now();
        for (const auto& task : rights_tasks) task->run_now();
    });
}

void SyncParts::sync_rights_now(Continuation done) {
    for_each_async(
        rights_tasks.size(), rights_tasks.size(),
        [this](size_t i, Continuation next) { rights_tasks[i]->run_now(std::move(next)); },
        std::move(done));
}

}  // namespace broker::linking
