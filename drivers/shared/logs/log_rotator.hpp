// One output stream of a task as a row of numbered files, <task>.stdout.0, .1, ...: the newest few
// are kept, and a line is split only when it would not fit a whole file. The directory belongs to
// the task too, so whatever is found under these names is checked before it is written to.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "drivers/shared/plugin/driver.hpp"
#include "io/os/directory.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {

class LogRotator {
public:
    // `prefix` is "<task>.stdout". Continues after the newest file, in it if it has room.
    LogRotator(std::string directory, std::string prefix, LogLimits limits);

    [[nodiscard]] Result<void> open();
    // What cannot be written is lost: a full disk must not stop the task.
    [[nodiscard]] Result<void> write(std::string_view bytes);
    // The number of the file that is being written.
    [[nodiscard]] std::uint64_t number() const { return number_; }

private:
    [[nodiscard]] Result<void> open_file(std::uint64_t number);
    void remove_old_files();
    // How much of `bytes` goes into the current file; 0 asks for the next file.
    [[nodiscard]] std::size_t share_of(std::string_view bytes) const;

    std::string directory_;
    std::string prefix_;
    LogLimits limits_;
    std::deque<std::uint64_t> kept_;  // a task can make a listing slow, so only open() has one
    UniqueFd file_;
    std::uint64_t number_ = 0;
    std::int64_t written_bytes_ = 0;
};

// A task may have put a link in place of the directory, so all access goes through this.
[[nodiscard]] UniqueFd open_log_directory(const std::string& directory);
[[nodiscard]] UniqueFd open_log_file(const std::string& directory, const std::string& name,
                                     int flags);

[[nodiscard]] Result<os::Listing> list_log_directory(const std::string& directory);
// The number in a name "<prefix>.<number>".
[[nodiscard]] std::optional<std::uint64_t> log_file_number(std::string_view name,
                                                           const std::string& prefix);

// Readers refuse a directory with more files.
inline constexpr std::size_t log_files_max = 1'000'000;
[[nodiscard]] Error too_many_log_files(const std::string& directory);

// The numbers of the files "<prefix>.<number>" in a directory, ascending.
[[nodiscard]] Result<std::vector<std::uint64_t>> log_file_numbers(
    const std::string& directory, const std::string& prefix, std::size_t entries_max = SIZE_MAX);

}  // namespace drover::drivers
