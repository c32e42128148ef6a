// Starts programs on Windows, and groups them in job objects.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "io/os/files/posix.hpp"
#include "io/os/processes/spawn.hpp"
#include "io/os/windows/win32.hpp"

namespace drover::drivers {

struct Child {
    os::Handle process, thread;
    pid_t pid{};

    void resume() const { ::ResumeThread(thread.get()); }
    // Returns nothing if the child still runs after the timeout.
    [[nodiscard]] std::optional<DWORD> exit_code(DWORD milliseconds) const;
};

// Creates the child in each of `jobs`, suspended. The plan's program must be a whole path. The
// child inherits only the plan's descriptors. `flags` are those of CreateProcess().
[[nodiscard]] Result<Child> create_child(const Spawn& plan, const std::vector<HANDLE>& jobs = {},
                                         DWORD flags = 0);

// Closing the job's last handle kills its processes. A name that is taken is an error.
[[nodiscard]] Result<os::Handle> create_job(const std::wstring& name = {});
// Kills the job's processes, and waits until they have released their files.
void end_job(const os::Handle& job, UINT exit_code);

// Tries the name with the suffixes of programs in each folder. Returns "" if there is none.
[[nodiscard]] std::string find_program(const std::string& name,
                                       const std::vector<std::string>& folders);
// Returns the absolute folders of a search path.
[[nodiscard]] std::vector<std::string> folders_in_path(const std::string& path);

}  // namespace drover::drivers
