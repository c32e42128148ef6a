// Records on which allocation the agent was working when it crashed. The engine decides what
// follows (engine/client/quarantine.hpp).
//
// A fatal signal is attributed to the allocation of the thread that got it. SIGKILL and a power
// failure record nothing, unless the kernel killed for lack of memory during work that needs much.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/uuid.hpp"

namespace drover::agent {

// The boot of this machine, and how often its kernel has killed for lack of memory since.
struct OomCount {
    std::string boot_id;
    std::uint64_t kills{};
};
[[nodiscard]] OomCount read_oom_count();

// Returns one entry for each earlier crash, and records the crashes of this process in `folder`.
[[nodiscard]] std::vector<Uuid> open_crash_log(const std::filesystem::path& folder,
                                               const OomCount& now = read_oom_count());

// This thread works on the allocation until it passes null. The id must live that long.
void attribute_crashes_to(const Uuid* allocation);

// The same for a scope.
class WorkingOn {
public:
    // `large` costs two writes to a file. It is for short work whose memory a job controls.
    enum class Memory : std::uint8_t { small, large };

    explicit WorkingOn(const Uuid& allocation, Memory memory = Memory::small);
    ~WorkingOn();
    WorkingOn(const WorkingOn&) = delete;
    WorkingOn& operator=(const WorkingOn&) = delete;

private:
    Uuid allocation_;
    const Uuid* outer_;
    int slot_ = -1;
};

}  // namespace drover::agent
