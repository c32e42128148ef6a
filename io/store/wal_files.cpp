// See wal_files.hpp. How a log is read that ends in zeros is in wal_end.hpp.
#include "io/store/wal_files.hpp"

#include <rocksdb/file_system.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <filesystem>
#include <memory>
#include <new>
#include <system_error>

#include "io/disk/durable_file.hpp"
#include "io/disk/private_file.hpp"
#include "io/os/file.hpp"
#include "io/store/durable_marks.hpp"
#include "io/store/wal_end.hpp"

namespace drover::io {
namespace {

using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

constexpr std::size_t block_size = 4096;           // what a direct write consists of
constexpr std::size_t zeros_size = 256 << 10;      // laid at once
constexpr std::size_t small_write_max = 16 << 10;  // a larger one waits longer than it gains
constexpr std::size_t buffer_size = 1 << 20;       // written at once

bool is_log(const std::string& file) { return file.ends_with(".log"); }
// Logs and manifests: records that are appended one by one.
bool only_grows(const std::string& file) { return DurableMarks::number_of(file).has_value(); }

// Records how much of one file is durable. Making one forgets what was recorded of the file before.
class DurableEnd {
public:
    explicit DurableEnd(const std::filesystem::path& file)
        : ends_{DurableMarks::of(file.parent_path())}, number_{*DurableMarks::number_of(file)} {
        ends_->set(number_, 0);
    }
    void set(std::uint64_t size) const { ends_->set(number_, size); }

private:
    std::shared_ptr<DurableMarks> ends_;
    std::uint64_t number_;
};

std::size_t round_up(std::size_t bytes) {
    return (bytes + block_size - 1) / block_size * block_size;
}

struct FreeAligned {
    void operator()(char* bytes) const { ::operator delete[](bytes, std::align_val_t{block_size}); }
};
using AlignedBytes = std::unique_ptr<char[], FreeAligned>;

AlignedBytes aligned_zeros(std::size_t size) {
    AlignedBytes bytes{new (std::align_val_t{block_size}) char[size]};
    std::fill_n(bytes.get(), size, '\0');
    return bytes;
}

const char* zeros() {
    static const AlignedBytes bytes = aligned_zeros(zeros_size);
    return bytes.get();
}

IOStatus disk_error(const std::string& file, int number) {
    const std::string reason = std::generic_category().message(number);
    return number == ENOSPC ? IOStatus::NoSpace(file, reason) : IOStatus::IOError(file, reason);
}

// A log that is being written. What was appended is durable: there is nothing left to sync.
class PrewrittenLog final : public rocksdb::FSWritableFile {
public:
    // Nothing where the file system has no direct writes or no room.
    static std::unique_ptr<PrewrittenLog> create(const std::string& file) {
        const int opened = open_private(file, O_WRONLY | O_TRUNC | os::unbuffered);
        if (opened < 0) return nullptr;
        std::unique_ptr<PrewrittenLog> log{new PrewrittenLog{file, opened}};
        log->lay_zeros();
        return log->zeros_end_ > 0 ? std::move(log) : nullptr;
    }
    ~PrewrittenLog() override {
        if (descriptor_ >= 0) ::close(descriptor_);
    }
    PrewrittenLog(const PrewrittenLog&) = delete;
    PrewrittenLog& operator=(const PrewrittenLog&) = delete;

    using FSWritableFile::Append;
    IOStatus Append(const Slice& data, const IOOptions& /*options*/,
                    IODebugContext* /*debug*/) override {
        if (size_ + data.size() > zeros_end_ && data.size() <= small_write_max) lay_zeros();
        for (Slice rest = data; !rest.empty();) {
            const std::size_t taken = std::min(rest.size(), buffer_size - in_buffer_);
            std::copy_n(rest.data(), taken, buffer_.get() + in_buffer_);
            in_buffer_ += taken;
            rest.remove_prefix(taken);
            if (const int error = write_buffer(); error != 0) return disk_error(file_, error);
            size_ += taken;
        }
        if (!os::sync_unbuffered(descriptor_)) return disk_error(file_, errno);
        end_.set(size_);
        return IOStatus::OK();
    }
    IOStatus Flush(const IOOptions& /*options*/, IODebugContext* /*debug*/) override {
        return IOStatus::OK();
    }
    IOStatus Sync(const IOOptions& /*options*/, IODebugContext* /*debug*/) override {
        return IOStatus::OK();
    }
    [[nodiscard]] bool IsSyncThreadSafe() const override { return true; }
    uint64_t GetFileSize(const IOOptions& /*options*/, IODebugContext* /*debug*/) override {
        return size_;
    }
    // A tidy end; without it the zeros are passed over when the log is read.
    IOStatus Close(const IOOptions& /*options*/, IODebugContext* /*debug*/) override {
        const int open = std::exchange(descriptor_, -1);
        if (open < 0) return IOStatus::OK();
        os::resize_file(open, static_cast<std::int64_t>(size_));
        return ::close(open) == 0 ? IOStatus::OK() : disk_error(file_, errno);
    }

private:
    PrewrittenLog(std::string file, int opened)
        : file_{std::move(file)}, descriptor_{opened}, end_{file_} {}

    void lay_zeros() {
        const std::size_t from = std::max(zeros_end_, round_up(size_));
        const ssize_t laid =
            os::write_at(descriptor_, zeros(), zeros_size, static_cast<std::int64_t>(from));
        if (laid > 0) zeros_end_ = from + static_cast<std::size_t>(laid) / block_size * block_size;
    }

    // The last block is written again with every record that it gets: only zeros in it change.
    // Returns what the system calls an error, or 0.
    int write_buffer() {
        const std::size_t padded = round_up(in_buffer_);
        std::fill_n(buffer_.get() + in_buffer_, padded - in_buffer_, '\0');
        for (std::size_t written = 0; written < padded;) {
            const ssize_t count =
                os::write_at(descriptor_, buffer_.get() + written, padded - written,
                             static_cast<std::int64_t>(buffer_at_ + written));
            if (count < 0 && errno != EINTR) return errno;
            if (count > 0) written += static_cast<std::size_t>(count);
        }
        const std::size_t whole = in_buffer_ / block_size * block_size;
        std::copy(buffer_.get() + whole, buffer_.get() + in_buffer_, buffer_.get());
        buffer_at_ += whole;
        in_buffer_ -= whole;
        return 0;
    }

    const std::string file_;
    int descriptor_;
    const DurableEnd end_;
    AlignedBytes buffer_ = aligned_zeros(buffer_size);
    std::size_t buffer_at_ = 0;  // its place in the file
    std::size_t in_buffer_ = 0;
    std::atomic<std::uint64_t> size_ = 0;  // RocksDB asks from other threads
    std::size_t zeros_end_ = 0;
};

// A file up to the end of its records.
class EndedFile final : public rocksdb::FSSequentialFileOwnerWrapper {
public:
    EndedFile(std::unique_ptr<rocksdb::FSSequentialFile> file, std::uint64_t size)
        : FSSequentialFileOwnerWrapper{std::move(file)}, left_{size} {}

    IOStatus Read(std::size_t size, const IOOptions& options, Slice* result, char* scratch,
                  IODebugContext* debug) override {
        const auto wanted = std::min<std::uint64_t>(size, left_);
        IOStatus status =
            FSSequentialFileOwnerWrapper::Read(wanted, options, result, scratch, debug);
        if (status.ok()) left_ -= result->size();
        return status;
    }
    IOStatus Skip(std::uint64_t size) override {
        const std::uint64_t skipped = std::min(size, left_);
        left_ -= skipped;
        return FSSequentialFileOwnerWrapper::Skip(skipped);
    }

private:
    std::uint64_t left_;
};

// A manifest, or a log that is RocksDB's own file: what was synced is durable.
class SyncedFile final : public rocksdb::FSWritableFileOwnerWrapper {
public:
    SyncedFile(std::unique_ptr<rocksdb::FSWritableFile> file, const std::filesystem::path& path)
        : FSWritableFileOwnerWrapper{std::move(file)}, end_{path} {}

    using FSWritableFileOwnerWrapper::Append;
    IOStatus Append(const Slice& data, const IOOptions& options, IODebugContext* debug) override {
        IOStatus status = sync_earlier_records(options, debug);
        if (status.ok()) status = FSWritableFileOwnerWrapper::Append(data, options, debug);
        if (status.ok()) size_ += data.size();
        return status;
    }
    IOStatus Append(const Slice& data, const IOOptions& options,
                    const rocksdb::DataVerificationInfo& verification,
                    IODebugContext* debug) override {
        IOStatus status = sync_earlier_records(options, debug);
        if (!status.ok()) return status;
        status = FSWritableFileOwnerWrapper::Append(data, options, verification, debug);
        if (status.ok()) size_ += data.size();
        return status;
    }
    IOStatus Sync(const IOOptions& options, IODebugContext* debug) override {
        return told(size_, FSWritableFileOwnerWrapper::Sync(options, debug));
    }
    IOStatus Fsync(const IOOptions& options, IODebugContext* debug) override {
        return told(size_, FSWritableFileOwnerWrapper::Fsync(options, debug));
    }

private:
    // RocksDB appends several records to a manifest before it syncs. A power failure could keep
    // the later one alone, which looks like damage (wal_end.hpp).
    IOStatus sync_earlier_records(const IOOptions& options, IODebugContext* debug) {
        return synced_ == size_ ? IOStatus::OK() : Sync(options, debug);
    }
    IOStatus told(std::uint64_t size, IOStatus status) {
        if (status.ok()) end_.set(synced_ = size);
        return status;
    }

    DurableEnd end_;
    std::atomic<std::uint64_t> size_ = 0, synced_ = 0;
};

std::string first_bytes(const std::filesystem::path& file) {
    constexpr std::size_t header = 7;  // of a record
    return read_file(file, 0, header).value_or("");
}

// The next log that has records, if there is one. All records of this log were durable before the
// first record of the next.
std::string successor(const std::filesystem::path& file) {
    const auto number = DurableMarks::number_of(file);
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{file.parent_path(), error}) {
        const auto other = DurableMarks::number_of(entry.path());
        if (!is_log(entry.path().string()) || !number || !other || *other <= *number) continue;
        if (first_bytes(entry.path()).find_first_not_of('\0') != std::string::npos)
            return entry.path().filename().string();
    }
    return {};
}

// RocksDB passes over zeros, and over what a record lacks at the end of any log.
Result<std::uint64_t> end_of_file(const std::string& file) {
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(file, error);
    if (error) return fail(Errc::internal, error.message());
    const auto content = read_file(file, 0, size);
    if (!content) return tl::unexpected{content.error()};
    const auto end = end_of_records(*content);
    if (!end) return tl::unexpected{end.error()};
    const std::uint64_t known = DurableMarks::known(file);
    if (end->size < known) {
        return fail(Errc::corrupt, "its records end at byte " + std::to_string(end->size) +
                                       ", and " + std::to_string(known) + " bytes were durable");
    }
    const std::string next = end->torn && is_log(file) ? successor(file) : "";
    if (!next.empty()) {
        return fail(Errc::corrupt, "the record at byte " + std::to_string(end->size) +
                                       " is not whole, and " + next + " goes on after it");
    }
    return end->size;
}

// A file's name must be durable before a mark names the file: see hidden_damage.hpp.
IOStatus sync_name(const std::filesystem::path& file) {
    const auto synced = sync_directory(file.parent_path());
    return synced ? IOStatus::OK() : IOStatus::IOError(synced.error().message);
}

class WalFiles final : public rocksdb::FileSystemWrapper {
public:
    WalFiles() : FileSystemWrapper{rocksdb::FileSystem::Default()} {}
    [[nodiscard]] const char* Name() const override { return "drover-wal-files"; }

    IOStatus NewWritableFile(const std::string& file, const FileOptions& options,
                             std::unique_ptr<rocksdb::FSWritableFile>* result,
                             IODebugContext* debug) override {
        if (is_log(file)) *result = PrewrittenLog::create(file);
        if (is_log(file) && *result) return sync_name(file);
        prepare_private(file);
        IOStatus status = FileSystemWrapper::NewWritableFile(file, options, result, debug);
        if (!status.ok() || !only_grows(file)) return status;
        *result = std::make_unique<SyncedFile>(std::move(*result), file);
        return sync_name(file);
    }
    IOStatus DeleteFile(const std::string& file, const IOOptions& options,
                        IODebugContext* debug) override {
        if (only_grows(file)) (void)DurableEnd{file};
        return FileSystemWrapper::DeleteFile(file, options, debug);
    }
    IOStatus ReopenWritableFile(const std::string& file, const FileOptions& options,
                                std::unique_ptr<rocksdb::FSWritableFile>* result,
                                IODebugContext* debug) override {
        prepare_private(file);
        return FileSystemWrapper::ReopenWritableFile(file, options, result, debug);
    }
    IOStatus NewRandomRWFile(const std::string& file, const FileOptions& options,
                             std::unique_ptr<rocksdb::FSRandomRWFile>* result,
                             IODebugContext* debug) override {
        prepare_private(file);
        return FileSystemWrapper::NewRandomRWFile(file, options, result, debug);
    }
    IOStatus LockFile(const std::string& file, const IOOptions& options, rocksdb::FileLock** lock,
                      IODebugContext* debug) override {
        prepare_private(file);
        return FileSystemWrapper::LockFile(file, options, lock, debug);
    }
    IOStatus NewSequentialFile(const std::string& file, const FileOptions& options,
                               std::unique_ptr<rocksdb::FSSequentialFile>* result,
                               IODebugContext* debug) override {
        IOStatus status = FileSystemWrapper::NewSequentialFile(file, options, result, debug);
        if (!status.ok() || !only_grows(file)) return status;
        const auto end = end_of_file(file);
        if (!end && end.error().code == Errc::corrupt) {
            return IOStatus::Corruption(file, end.error().message);
        }
        if (!end) return IOStatus::IOError(file, end.error().message);
        *result = std::make_unique<EndedFile>(std::move(*result), *end);
        return status;
    }
};

}  // namespace

rocksdb::Env* wal_files() {
    static const std::unique_ptr<rocksdb::Env> env =
        rocksdb::NewCompositeEnv(std::make_shared<WalFiles>());
    return env.get();
}

}  // namespace drover::io
