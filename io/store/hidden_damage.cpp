#include "io/store/hidden_damage.hpp"

#include <rocksdb/db.h>
#include <rocksdb/sst_file_reader.h>
#include <climits>

#include "io/disk/durable_file.hpp"
#include "io/store/durable_marks.hpp"
#include "io/store/store_log.hpp"

namespace drover::io {
namespace {

struct StoreFiles {
    bool has_current{}, has_data{};
    std::uint64_t missing_log{};  // the newest one with durable records; 0 if there is none
};

StoreFiles survey_files(const std::filesystem::path& directory) {
    StoreFiles files;
    DurableMarks::Sizes missing = DurableMarks::read(directory);
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{directory, error}) {
        const std::filesystem::path& path = entry.path();
        files.has_current |= path.filename() == "CURRENT";
        files.has_data |= path.extension() == ".sst" || path.extension() == ".log";
        if (const auto number = DurableMarks::number_of(path)) missing.erase(*number);
    }
    // Each start makes a log and then a manifest. Older marks may be stale, because releases before
    // 0.3.0 do not update them.
    constexpr std::size_t name_bytes_max = 255;
    const std::string current = read_file(directory / "CURRENT", 0, name_bytes_max).value_or("");
    if (const auto manifest = DurableMarks::number_of(current.substr(0, current.find('\n'))))
        missing.erase(missing.begin(), missing.lower_bound(*manifest - 1));
    if (!missing.empty()) files.missing_log = missing.rbegin()->first;
    return files;
}

}  // namespace

std::string damaged_tables(const std::filesystem::path& directory,
                           const rocksdb::Options& options) {
    std::string named;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{directory, error}) {
        if (entry.path().extension() != ".sst") continue;
        rocksdb::SstFileReader table{options};
        rocksdb::Status status = table.Open(entry.path().string());
        if (status.ok()) status = table.VerifyChecksum();
        if (!status.ok()) named += " in " + entry.path().filename().string();
    }
    return named;
}

rocksdb::Status find_hidden_damage(const std::filesystem::path& directory,
                                   rocksdb::Options options) {
    using rocksdb::Status;
    const StoreFiles files = survey_files(directory);
    // RocksDB would create an empty store, and delete the tables.
    if (!files.has_current)
        return files.has_data ? Status::Corruption("CURRENT is missing") : Status::OK();
    options.info_log = std::make_shared<StoreLog>();
    options.create_if_missing = false;
    options.avoid_unnecessary_blocking_io = false;  // a read-only database aborts with it
    if (files.missing_log == 0 && damaged_tables(directory, options).empty()) return Status::OK();

    // A power failure also leaves stale marks and unfinished tables. The manifest tells whether the
    // store needs the file.
    rocksdb::DB* opened = nullptr;
    // If this fails, the caller's own attempt reports the reason.
    if (!rocksdb::DB::OpenForReadOnly(options, directory.string(), &opened).ok())
        return Status::OK();
    const std::unique_ptr<rocksdb::DB> db{opened};
    std::uint64_t oldest_needed = 0;
    if (files.missing_log != 0 &&
        db->GetIntProperty(rocksdb::DB::Properties::kMinLogNumberToKeep, &oldest_needed) &&
        files.missing_log >= oldest_needed) {
        std::string name = std::to_string(files.missing_log);
        name.insert(0, 6 - std::min<std::size_t>(name.size(), 6), '0');
        return Status::Corruption(name + ".log is missing");
    }
    // RocksDB only warns of a damaged block of range deletions, and returns the deleted records.
    return db->VerifyChecksum();
}

}  // namespace drover::io
