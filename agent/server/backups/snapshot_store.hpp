// The folder or bucket of scheduled snapshots. Each call blocks, and makes one attempt.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "agent/config/blocks/snapshot_schedule.hpp"
#include "engine/base/result.hpp"

namespace drover::agent {

class SnapshotStore {
public:
    // A restore through the API takes no larger file.
    static constexpr std::size_t file_bytes_max = std::size_t{2} << 30;

    virtual ~SnapshotStore() = default;
    [[nodiscard]] virtual std::string location() const = 0;
    [[nodiscard]] virtual Result<std::vector<std::string>> list(const std::string& prefix) = 0;
    [[nodiscard]] virtual Result<void> write(const std::string& name, const std::string& bytes) = 0;
    [[nodiscard]] virtual Result<std::string> read(const std::string& name) = 0;
    // A missing file is no error.
    [[nodiscard]] virtual Result<void> remove(const std::string& name) = 0;
};

[[nodiscard]] std::unique_ptr<SnapshotStore> folder_store(const std::string& path);
// A request ends soon after `stopping` is set, which must outlive the store.
[[nodiscard]] std::unique_ptr<SnapshotStore> s3_store(std::map<std::string, std::string> settings,
                                                      const std::atomic<bool>& stopping);

}  // namespace drover::agent
