#include "io/nomad_snapshot/nomad_snapshot.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <openssl/evp.h>

#include <array>
#include <memory>

#include "io/runtime/clock.hpp"

namespace drover::io {
namespace {

constexpr std::int64_t small_entry_bytes_max = 1 << 20, records_bytes_max = std::int64_t{32} << 30;

// Reads the entries in order, and sums each.
class SummedArchive {
public:
    explicit SummedArchive(std::string_view file) {
        ::archive_read_support_filter_gzip(archive_.get());
        ::archive_read_support_format_tar(archive_.get());
        is_open_ =
            ::archive_read_open_memory(archive_.get(), file.data(), file.size()) == ARCHIVE_OK;
    }

    [[nodiscard]] bool begin(std::string_view name, std::int64_t bytes_max) {
        archive_entry* entry = nullptr;
        is_open_ = is_open_ && ::archive_read_next_header(archive_.get(), &entry) == ARCHIVE_OK &&
                   ::archive_entry_pathname(entry) != nullptr &&
                   name == ::archive_entry_pathname(entry) &&
                   ::archive_entry_size(entry) <= bytes_max;
        return ::EVP_DigestInit(sum_.get(), ::EVP_sha256()) == 1 && is_open_;
    }

    std::string_view read() {
        const la_ssize_t count =
            is_open_ ? ::archive_read_data(archive_.get(), buffer_.data(), buffer_.size()) : -1;
        is_open_ = count >= 0;
        const std::string_view bytes{buffer_.data(),
                                     is_open_ ? static_cast<std::size_t>(count) : 0};
        ::EVP_DigestUpdate(sum_.get(), bytes.data(), bytes.size());
        return bytes;
    }

    [[nodiscard]] std::string small_entry(std::string_view name) {
        std::string text;
        if (!begin(name, small_entry_bytes_max)) return text;
        for (std::string_view part = read(); !part.empty(); part = read()) text += part;
        return text;
    }

    // Reads the rest of the entry, and returns its SHA-256 in hexadecimal.
    [[nodiscard]] std::string sum() {
        while (!read().empty()) {
        }
        std::array<unsigned char, 32> bytes{};
        ::EVP_DigestFinal(sum_.get(), bytes.data(), nullptr);
        constexpr std::string_view digits = "0123456789abcdef";
        std::string text;
        for (const unsigned byte : bytes) text += {digits[byte / 16], digits[byte % 16]};
        return text;
    }

    [[nodiscard]] std::int64_t mib_read() const {
        return ::archive_filter_bytes(archive_.get(), 0) >> 20;
    }

private:
    std::unique_ptr<archive, int (*)(archive*)> archive_{::archive_read_new(), ::archive_read_free};
    std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> sum_{::EVP_MD_CTX_new(), ::EVP_MD_CTX_free};
    std::vector<char> buffer_ = std::vector<char>(std::size_t{64} << 10);
    bool is_open_{};
};

}  // namespace

Result<migration::ImportedCluster> read_nomad_snapshot(std::string_view file,
                                                       const migration::KeyConversion* keys,
                                                       std::ostream& notes) {
    SummedArchive entries{file};
    const auto meta = schema::parse_json(entries.small_entry("meta.json"));
    const std::string meta_sum = entries.sum();
    if (!meta || !entries.begin("state.bin", records_bytes_max))
        return fail(Errc::corrupt,
                    "the gzip file is damaged, or is no Nomad snapshot of up to 32 GiB; save one "
                    "with `nomad operator snapshot save`");
    const auto records = [&, shown_at = now()]() mutable {
        if (now() - shown_at >= std::chrono::seconds{1}) {
            shown_at = now();
            notes << "Reading Nomad's snapshot: " << entries.mib_read() << " of "
                  << (migration::number_in(*meta, "Size") >> 20) << " MiB\n";
        }
        return entries.read();
    };
    auto cluster = migration::import_snapshot(*meta, records, keys);
    // Damage explains any other error, so it is reported first.
    const std::string records_sum = entries.sum(), sums = entries.small_entry("SHA256SUMS");
    if (!sums.contains(meta_sum + "  meta.json") || !sums.contains(records_sum + "  state.bin"))
        return fail(Errc::corrupt,
                    "Nomad's snapshot does not match its checksums, so it is damaged or cut short; "
                    "save another one");
    if (!cluster) return cluster;
    for (const auto& [what, count] : cluster->skipped)
        notes << "Skipped in Nomad's snapshot: " << what << " (" << count << ")\n";
    return cluster;
}

}  // namespace drover::io
