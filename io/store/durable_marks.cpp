// See durable_marks.hpp. The mark file holds a CRC-32C, then an 8-byte file number and an 8-byte
// size per file, then zero padding to a fixed length. A mark with a bad checksum is ignored.
#include "io/store/durable_marks.hpp"

#include <charconv>
#include <string>
#include <string_view>
#include <utility>

#include "engine/storage/bytes.hpp"
#include "engine/storage/crc32c.hpp"

namespace drover::io {
namespace {

constexpr const char* mark_name = "ENDS";
constexpr std::size_t checksum_size = 4;
constexpr std::size_t entry_size = 16;
constexpr std::size_t files_max = 24;  // far more log and manifest files than a store has at once

}  // namespace

std::optional<std::uint64_t> DurableMarks::number_of(const std::filesystem::path& file) {
    const std::string name = file.filename().string();
    constexpr std::string_view manifest = "MANIFEST-", log = ".log";
    std::string_view digits = name;
    if (digits.starts_with(manifest)) {
        digits.remove_prefix(manifest.size());
    } else if (digits.ends_with(log)) {
        digits.remove_suffix(log.size());
    } else {
        return {};
    }
    std::uint64_t number = 0;
    const char* const last = digits.data() + digits.size();
    const auto [end, error] = std::from_chars(digits.data(), last, number);
    if (error != std::errc{} || end != last) return {};
    return number;
}

std::shared_ptr<DurableMarks> DurableMarks::of(const std::filesystem::path& directory) {
    static std::mutex mutex;
    static std::map<std::filesystem::path, std::weak_ptr<DurableMarks>> open;
    const std::lock_guard lock{mutex};
    std::erase_if(open, [](const auto& entry) { return entry.second.expired(); });
    auto ends = open[directory].lock();
    if (!ends) {
        ends.reset(new DurableMarks{directory});
        open[directory] = ends;
    }
    return ends;
}

DurableMarks::DurableMarks(const std::filesystem::path& directory) : sizes_{read(directory)} {
    if (auto opened = MarkFile::open(directory / mark_name)) mark_ = std::move(*opened);
}

DurableMarks::Sizes DurableMarks::read(const std::filesystem::path& directory) {
    const auto bytes = MarkFile::read(directory / mark_name);
    Sizes sizes;
    if (!bytes || !*bytes || (*bytes)->size() < checksum_size) return sizes;
    const std::string_view entries = std::string_view{**bytes}.substr(checksum_size);
    storage::ByteReader in{**bytes};
    if (in.u32() != storage::crc32c(entries)) return sizes;
    while (in.left() >= entry_size) {
        const std::uint64_t number = in.u64();
        const std::uint64_t size = in.u64();
        if (number != 0) sizes.emplace(number, size);
    }
    return sizes;
}

std::uint64_t DurableMarks::known(const std::filesystem::path& file) {
    const auto number = number_of(file);
    if (!number) return 0;
    const Sizes sizes = read(file.parent_path());
    const auto found = sizes.find(*number);
    return found == sizes.end() ? 0 : found->second;
}

void DurableMarks::set(std::uint64_t number, std::uint64_t size) {
    const std::lock_guard lock{mutex_};
    if (size == 0) {
        if (sizes_.erase(number) == 0) return;
    } else {
        sizes_[number] = size;
        if (sizes_.size() > files_max) sizes_.erase(sizes_.begin());
    }
    if (!mark_) return;
    std::string entries;
    for (const auto& [file, end] : sizes_) {
        storage::put_u64(entries, file);
        storage::put_u64(entries, end);
    }
    entries.resize(files_max * entry_size, '\0');
    std::string bytes;
    storage::put_u32(bytes, storage::crc32c(entries));
    // The store works without the mark file, but detects less data loss after a crash.
    if (!mark_->write(bytes + entries)) mark_.reset();
}

}  // namespace drover::io
