#include "tests/io/crash_images/file_seam.hpp"

#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <atomic>
#include <cstdarg>
#include <mutex>
#include <utility>

namespace drover::io {
namespace {

using OperationKind = FileOperation::Kind;

std::atomic<bool> is_recording{false};
std::mutex recording_mutex;
std::string recorded_prefix;
std::vector<FileOperation> recorded;

std::string path_of(int descriptor) {
    std::error_code ignored;
    return std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(descriptor), ignored);
}

// RocksDB's text log has no part in recovery.
void record(FileOperation operation) {
    if (!operation.path.starts_with(recorded_prefix) || operation.path.contains("/LOG")) return;
    operation.path.erase(0, recorded_prefix.size());
    if (operation.kind == OperationKind::rename) operation.data.erase(0, recorded_prefix.size());
    recorded.push_back(std::move(operation));
}

void record_write(int descriptor, const void* data, long count, off_t offset) {
    record({OperationKind::write,
            path_of(descriptor),
            static_cast<std::uint64_t>(offset),
            {static_cast<const char*>(data), static_cast<std::size_t>(count)}});
    if ((fcntl(descriptor, F_GETFL) & O_DSYNC) != 0)
        record({OperationKind::sync, path_of(descriptor)});
}

// The lock makes the recorded order the order in which the system has seen the calls.
template <class Note, class... Arguments>
long call_system(Note note, long number, Arguments... arguments) {
    if (!is_recording) return syscall(number, arguments...);
    const std::lock_guard lock{recording_mutex};
    const long result = syscall(number, arguments...);
    if (result >= 0) note(result);
    return result;
}

// The creation of a file is recorded as an empty write.
int open_and_record(int directory, const char* path, int flags, std::va_list rest) {
    const bool has_mode = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
    const mode_t mode = has_mode ? va_arg(rest, mode_t) : 0;
    const auto note = [&](long) {
        if ((flags & O_CREAT) != 0) record({OperationKind::write, path});
    };
    return static_cast<int>(call_system(note, SYS_openat, directory, path, flags, mode));
}

}  // namespace

void start_recording(const std::filesystem::path& directory) {
    recorded_prefix = directory.string() + "/";
    is_recording = true;
}

std::size_t operations_recorded() {
    const std::lock_guard lock{recording_mutex};
    return recorded.size();
}

std::vector<FileOperation> stop_recording() {
    is_recording = false;
    return std::exchange(recorded, {});
}

extern "C" {

int open(const char* path, int flags, ...) {
    std::va_list rest;
    va_start(rest, flags);
    const int opened = open_and_record(AT_FDCWD, path, flags, rest);
    va_end(rest);
    return opened;
}

int openat(int directory, const char* path, int flags, ...) {
    std::va_list rest;
    va_start(rest, flags);
    const int opened = open_and_record(directory, path, flags, rest);
    va_end(rest);
    return opened;
}

ssize_t write(int descriptor, const void* data, size_t size) {
    const auto note = [&](long count) {
        record_write(descriptor, data, count, lseek(descriptor, 0, SEEK_CUR) - count);
    };
    return call_system(note, SYS_write, descriptor, data, size);
}

ssize_t pwrite(int descriptor, const void* data, size_t size, off_t offset) {
    const auto note = [&](long count) { record_write(descriptor, data, count, offset); };
    return call_system(note, SYS_pwrite64, descriptor, data, size, offset);
}

int ftruncate(int descriptor, off_t size) noexcept {
    const auto note = [&](long) {
        record({OperationKind::truncate, path_of(descriptor), static_cast<std::uint64_t>(size)});
    };
    return static_cast<int>(call_system(note, SYS_ftruncate, descriptor, size));
}

// The images model what a sync does, so the real disk need not wait.
int fsync(int descriptor) {
    const std::lock_guard lock{recording_mutex};
    if (is_recording) record({OperationKind::sync, path_of(descriptor)});
    return 0;
}

int fdatasync(int descriptor) { return fsync(descriptor); }

// The store names its files by whole paths, so the directories do not matter to the record.
int renameat(int from_directory, const char* from, int to_directory, const char* to) noexcept {
    const auto note = [&](long) { record({OperationKind::rename, from, 0, to}); };
    return static_cast<int>(
        call_system(note, SYS_renameat, from_directory, from, to_directory, to));
}

int rename(const char* from, const char* to) noexcept {
    return renameat(AT_FDCWD, from, AT_FDCWD, to);
}

int unlinkat(int directory, const char* path, int flags) noexcept {
    const auto note = [&](long) { record({OperationKind::unlink, path}); };
    return static_cast<int>(call_system(note, SYS_unlinkat, directory, path, flags));
}

int unlink(const char* path) noexcept { return unlinkat(AT_FDCWD, path, 0); }

int remove(const char* path) noexcept { return unlink(path) == 0 ? 0 : rmdir(path); }

}  // extern "C"

}  // namespace drover::io
