// Who may read what an agent keeps: the user that it runs as, and nobody else, whatever the umask.
// Jobs, and with them their secrets, lie in its log, its snapshots and its records alike. Every
// file and directory that `io` makes is made here.
#pragma once

#include <filesystem>

#include "engine/base/result.hpp"

namespace drover::io {

// ::open() with these flags, O_CREAT and O_CLOEXEC; one that others could read is closed to them.
[[nodiscard]] int open_private(const std::filesystem::path& file, int flags);
// ::mkdir(): 0, or -1 and errno.
[[nodiscard]] int make_private_directory(const std::filesystem::path& directory);
// For whoever opens the file itself afterwards, and may not have it opened before: to close a file
// again drops the locks that this process has on it. What goes wrong shows when it is opened.
void prepare_private(const std::filesystem::path& file);
// The directory and all below it, as earlier releases and other programs left it. Links are neither
// followed nor changed.
[[nodiscard]] Result<void> close_to_others(const std::filesystem::path& directory);

}  // namespace drover::io
