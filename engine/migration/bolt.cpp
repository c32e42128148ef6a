#include "engine/migration/bolt.hpp"

#include <algorithm>

#include "engine/migration/bytes.hpp"

namespace drover::migration {
namespace {

constexpr std::size_t header_bytes = 16, element_bytes = 16, bucket_bytes = 16, summed_bytes = 56;
constexpr std::uint64_t bolt_magic = 0xED0CDAED, bolt_version = 2, branch_page = 1, leaf_page = 2;
constexpr int bolt_depth_max = 64;

std::string_view slice(std::string_view bytes, std::uint64_t at, std::uint64_t size = UINT64_MAX) {
    return at > bytes.size() ? std::string_view{} : bytes.substr(at, size);
}

std::uint64_t field_at(std::string_view bytes, std::uint64_t at, std::size_t size) {
    return little_endian(slice(bytes, at, size));
}

std::uint64_t fnv_1a(std::string_view bytes) {
    std::uint64_t hash = 0xcbf29ce484222325;
    for (const char byte : bytes) hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
    return hash;
}

struct BoltMeta {
    std::uint64_t transaction{}, page_bytes{}, root{};  // all are 0 if the page is not valid
};

BoltMeta meta_in(std::string_view page) {
    const std::string_view meta = slice(page, header_bytes);
    if (field_at(meta, 0, 4) != bolt_magic || field_at(meta, 4, 4) != bolt_version ||
        field_at(meta, summed_bytes, 8) != fnv_1a(slice(meta, 0, summed_bytes)))
        return {};
    return {field_at(meta, 48, 8), field_at(meta, 8, 4), field_at(meta, 16, 8)};
}

class BoltReader {
public:
    BoltReader(std::string_view file, std::uint64_t page_bytes)
        : file_{file}, page_bytes_{page_bytes}, bytes_left_{file.size()} {}

    [[nodiscard]] std::string_view page(std::uint64_t number) const {
        return number < file_.size() / page_bytes_ ? slice(file_, number * page_bytes_) : "";
    }

    [[nodiscard]] bool read(std::string_view bytes, int depth, BoltEntry& bucket) {
        const std::uint64_t kind = field_at(bytes, 8, 2), count = field_at(bytes, 10, 2);
        const std::uint64_t size = header_bytes + count * element_bytes;
        if (depth > bolt_depth_max || (kind != branch_page && kind != leaf_page) ||
            size > bytes.size() || !spend(size))
            return false;
        for (std::uint64_t at = header_bytes; at < size; at += element_bytes) {
            if (kind == branch_page
                    ? !read(page(field_at(bytes, at + 8, 8)), depth + 1, bucket)
                    : !read_leaf(slice(bytes, at), depth, bucket.entries.emplace_back()))
                return false;
        }
        return true;
    }

private:
    // A sound file uses each byte once, so this ends cycles and shared pages.
    bool spend(std::uint64_t bytes) {
        if (bytes > bytes_left_) return false;
        bytes_left_ -= bytes;
        return true;
    }

    bool read_leaf(std::string_view element, int depth, BoltEntry& entry) {
        const std::uint64_t at = field_at(element, 4, 4), key = field_at(element, 8, 4),
                            size = field_at(element, 12, 4);
        if (at + key + size > element.size() || !spend(key)) return false;
        entry.key = slice(element, at, key);
        entry.value = slice(element, at + key, size);
        if ((field_at(element, 0, 4) & 1U) == 0) return spend(size);
        const std::uint64_t root = field_at(entry.value, 0, 8);
        return read(root != 0 ? page(root) : slice(entry.value, bucket_bytes), depth + 1, entry);
    }

    std::string_view file_;
    std::uint64_t page_bytes_, bytes_left_;
};

}  // namespace

const BoltEntry& BoltEntry::operator[](std::string_view name) const {
    static const BoltEntry none;
    const auto found = std::ranges::find(entries, name, &BoltEntry::key);
    return found == entries.end() ? none : *found;
}

Result<BoltEntry> read_bolt(std::string_view file) {
    BoltMeta meta = meta_in(file);
    // The first page may be torn, so its page size is not needed to find the second.
    for (std::uint64_t size = 1024; size <= 65536; size *= 2) {
        const BoltMeta second = meta_in(slice(file, size));
        if (second.page_bytes == size && second.transaction >= meta.transaction) meta = second;
    }
    if (meta.page_bytes == 0) return fail(Errc::corrupt, "it is not a bbolt database");
    BoltReader reader{file, meta.page_bytes};
    BoltEntry root;
    if (!reader.read(reader.page(meta.root), 0, root))
        return fail(Errc::corrupt, "a page is damaged, or the file is cut short");
    return root;
}

}  // namespace drover::migration
