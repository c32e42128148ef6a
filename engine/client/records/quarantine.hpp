// Quarantines allocations that crashed the agent or whose records cannot be decoded. Each is
// replaced by a stand-in that has only its tasks' names and handles. A normal AllocationRunner then
// stops the tasks and reports the failure, without reading the data that caused the crash.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/client/client.hpp"
#include "engine/client/records/records.hpp"

namespace drover::client {

// While a CrashScope exists, the host attributes any crash to its allocation. Scopes do not nest.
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

// Returns the reason for quarantine if the allocation has crashed the agent too often.
[[nodiscard]] std::optional<std::string> crash_reason(const Config& config, const Uuid& id);

// Builds the stand-in for an allocation. `original` may lack its job, allocation and tasks.
[[nodiscard]] records::StoredAllocation stand_in(const Uuid& id,
                                                 const records::StoredAllocation& original,
                                                 const std::string& reason);

// Like records::read(), but returns a stand-in for each allocation that cannot be decoded, is
// invalid, or has a crash_reason(). Damage outside the allocations' records is still an error.
[[nodiscard]] Result<records::Stored> read(const Durable& durable, const Config& config);

// Returns the writes that store the stand-ins' tasks and erase the records that they replace.
[[nodiscard]] std::vector<std::pair<std::string, StoredBytes>> repairs(
    const Durable& durable, const records::Stored& stored);

}  // namespace quarantine
}  // namespace drover::client
