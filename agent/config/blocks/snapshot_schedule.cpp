#include "agent/config/blocks/snapshot_schedule.hpp"

#include "agent/config/blocks/config_block.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "io/os/path.hpp"

namespace drover::agent {

void read_snapshot_schedule(ConfigBlock& root, SnapshotScheduleBlock& schedule) {
    auto block = root.block("snapshot_schedule");
    if (!block) return;
    block->read("interval", schedule.interval);
    block->read_number("retain", schedule.retain, 0, 100'000);
    block->read("path", schedule.path);
    if (auto s3 = block->block("s3")) {
        for (const char* const key : {"bucket", "prefix", "region", "endpoint", "access_key_id",
                                      "secret_access_key", "session_token"}) {
            std::string value;
            s3->read(key, value);
            if (!value.empty()) schedule.s3[key] = value;
        }
        s3->finish();
        if (!schedule.s3.contains("bucket") && !s3->only_lists_keys())
            block->refuse("s3", "it needs a bucket");
    }
    block->finish();
    if (block->only_lists_keys()) return;
    if (schedule.interval != Duration{} && schedule.interval < std::chrono::seconds{1})
        block->refuse("interval",
                      duration_text(schedule.interval) + " is too short; write at least 1s");
    if (schedule.path.empty() == schedule.s3.empty())
        root.refuse("snapshot_schedule", "it needs either a path or an s3 block");
    if (!schedule.path.empty() && !os::is_absolute(schedule.path))
        block->refuse("path", drover::quoted(schedule.path) + " must be an absolute path");
}

}  // namespace drover::agent
