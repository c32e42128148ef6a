// Records which allocation the agent was working on when it crashed. The engine decides whether to
// quarantine that allocation (engine/client/records/quarantine.hpp).
//
// A fatal signal is attributed to the allocation of the thread that received it. SIGKILL and power
// failures record nothing, except for an OOM kill during a memory-intensive operation.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/uuid.hpp"

namespace drover::agent {

// The machine's boot id, and the number of OOM kills since that boot.
struct OomCount {
    std::string boot_id;
    std::uint64_t kills{};
};
[[nodiscard]] OomCount read_oom_count();

// Returns one allocation id per earlier crash, and starts recording this process's crashes in
// `folder`.
[[nodiscard]] std::vector<Uuid> open_crash_log(const std::filesystem::path& folder,
                                               const OomCount& now = read_oom_count());

// Attributes crashes of this thread to `allocation` until the thread passes null. The id must stay
// valid until then.
void attribute_crashes_to(const Uuid* allocation);

// Attributes crashes of this thread to an allocation for the lifetime of the object.
class CrashScope {
public:
    // `large` also attributes OOM kills, at the cost of two file writes. Use it for short
    // operations whose memory use depends on the job.
    enum class Memory : std::uint8_t { small, large };

    explicit CrashScope(const Uuid& allocation, Memory memory = Memory::small);
    ~CrashScope();
    CrashScope(const CrashScope&) = delete;
    CrashScope& operator=(const CrashScope&) = delete;

private:
    Uuid allocation_;
    const Uuid* outer_;
    int slot_ = -1;
};

}  // namespace drover::agent
