// A bbolt file is an array of pages of one size. Pages 0 and 1 are meta pages, which transactions
// write in turn, and the valid one with the later transaction names the root bucket. A bucket is a
// B+ tree of branch and leaf pages. Numbers have the byte order of the machine that wrote the file;
// this reader takes them as little-endian.
#include "engine/migration/bolt.hpp"

#include <algorithm>

#include "engine/base/numbers.hpp"

namespace drover::migration {
namespace {

struct BoltField {
    std::size_t offset, bytes;
};

// Every page begins with its number (8 bytes), its kind (2), the count of its elements (2) and the
// count of the overflow pages that follow it (4). The elements or the meta record come next.
constexpr std::size_t header_bytes = 16;
constexpr BoltField page_kind{8, 2}, page_elements{10, 2};
constexpr std::uint64_t branch_page = 1, leaf_page = 2;

// A meta record has a magic number (4), the version (4), the page size (4), flags (4), the root
// bucket's header (16), the page of the free list (8), the count of pages (8), the transaction's ID
// (8), and an FNV-1a checksum of all that (8).
constexpr BoltField meta_magic{0, 4}, meta_version{4, 4}, meta_page_bytes{8, 4};
constexpr BoltField meta_root_page{16, 8}, meta_transaction{48, 8}, meta_checksum{56, 8};
constexpr std::uint64_t bolt_magic = 0xED0CDAED, bolt_version = 2;

// An element of a branch page has its key's offset (4) and size (4), and the child page (8). One of
// a leaf page has flags (4), its key's offset (4) and size (4), and the size of the value (4),
// which follows the key. A key's offset counts from the start of its element.
constexpr std::size_t element_bytes = 16;
constexpr BoltField branch_child_page{8, 8};
constexpr BoltField leaf_flags{0, 4}, leaf_key_offset{4, 4}, leaf_key_bytes{8, 4};
constexpr BoltField leaf_value_bytes{12, 4};
constexpr std::uint64_t leaf_is_bucket = 1;

// The value of a bucket is a header with its root page (8) and a sequence (8). A small bucket has
// the root page 0, and its only leaf page follows the header inline.
constexpr std::size_t bucket_bytes = 16;
constexpr BoltField bucket_root_page{0, 8};

constexpr int bolt_depth_max = 64;

std::string_view slice(std::string_view bytes, std::uint64_t at, std::uint64_t size = UINT64_MAX) {
    return at > bytes.size() ? std::string_view{} : bytes.substr(at, size);
}

std::uint64_t field_at(std::string_view bytes, BoltField field) {
    return little_endian(slice(bytes, field.offset, field.bytes));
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
    if (field_at(meta, meta_magic) != bolt_magic || field_at(meta, meta_version) != bolt_version ||
        field_at(meta, meta_checksum) != fnv_1a(slice(meta, 0, meta_checksum.offset)))
        return {};
    return {field_at(meta, meta_transaction), field_at(meta, meta_page_bytes),
            field_at(meta, meta_root_page)};
}

class BoltReader {
public:
    BoltReader(std::string_view file, std::uint64_t page_bytes)
        : file_{file}, page_bytes_{page_bytes}, bytes_left_{file.size()} {}

    [[nodiscard]] std::string_view page(std::uint64_t number) const {
        return number < file_.size() / page_bytes_ ? slice(file_, number * page_bytes_) : "";
    }

    [[nodiscard]] bool read(std::string_view bytes, int depth, BoltEntry& bucket) {
        const std::uint64_t kind = field_at(bytes, page_kind),
                            count = field_at(bytes, page_elements);
        const std::uint64_t size = header_bytes + count * element_bytes;
        if (depth > bolt_depth_max || (kind != branch_page && kind != leaf_page) ||
            size > bytes.size() || !spend(size))
            return false;
        for (std::uint64_t at = header_bytes; at < size; at += element_bytes) {
            const std::string_view element = slice(bytes, at);
            if (kind == branch_page
                    ? !read(page(field_at(element, branch_child_page)), depth + 1, bucket)
                    : !read_leaf(element, depth, bucket.entries.emplace_back()))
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
        const std::uint64_t at = field_at(element, leaf_key_offset),
                            key = field_at(element, leaf_key_bytes),
                            size = field_at(element, leaf_value_bytes);
        if (at + key + size > element.size() || !spend(key)) return false;
        entry.key = slice(element, at, key);
        entry.value = slice(element, at + key, size);
        if ((field_at(element, leaf_flags) & leaf_is_bucket) == 0) return spend(size);
        const std::uint64_t root = field_at(entry.value, bucket_root_page);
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
