// Allocations that the agent must not run: it has crashed on them, or cannot decode their records.
// Each is replaced by a stand-in that has only the names and handles of its tasks. An ordinary
// runner then stops the tasks and reports the failure, without reading what caused the crash.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/client/client.hpp"
#include "engine/client/records.hpp"

namespace drover::client {

// While it lives, the host attributes a crash to the allocation. Scopes do not nest.
class CrashScope {
public:
    CrashScope(const Config& config, const std::optional<Uuid>& allocation)
        : notify_{allocation ? config.on_allocation : nullptr},
          allocation_{allocation.value_or(Uuid{})} {
        if (notify_ != nullptr) notify_(&allocation_);
    }
    ~CrashScope() {
        if (notify_ != nullptr) notify_(nullptr);
    }
    CrashScope(const CrashScope&) = delete;
    CrashScope& operator=(const CrashScope&) = delete;

private:
    void (*notify_)(const Uuid*);
    Uuid allocation_;
};

namespace quarantine {

using Durable = std::vector<std::pair<std::string, std::string>>;

// None unless the agent has crashed on the allocation too often.
[[nodiscard]] std::optional<std::string> crash_reason(const Config& config, const Uuid& id);

// `original` may lack its job, its allocation and its tasks.
[[nodiscard]] records::StoredAllocation stand_in(const Uuid& id,
                                                 const records::StoredAllocation& original,
                                                 const std::string& reason);

// As records::read(), with a stand-in for each allocation that cannot be decoded or is not valid,
// or that has a crash_reason(). Damage that belongs to no allocation is still an error.
[[nodiscard]] Result<records::Stored> read(const Durable& durable, const Config& config);

// The changes that store the tasks of the stand-ins and erase what they have replaced.
[[nodiscard]] std::vector<std::pair<std::string, StoredBytes>> repairs(
    const Durable& durable, const records::Stored& stored);

}  // namespace quarantine
}  // namespace drover::client
