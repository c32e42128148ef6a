#include "io/recording/reader.hpp"

#include <filesystem>

#include "engine/storage/bytes.hpp"

namespace drover::io::recording {
namespace {

std::string read_up_to(std::ifstream& in, std::uint64_t count) {
    std::string bytes(count, '\0');
    bytes.resize(static_cast<std::size_t>(in.read(bytes.data(), std::ssize(bytes)).gcount()));
    return bytes;
}

}  // namespace

Result<Reader> Reader::open(const std::string& file, std::string_view private_pem) {
    std::error_code error;
    const std::uint64_t size = std::filesystem::file_size(file, error);
    if (error) return fail(Errc::not_found, "the file cannot be read: " + error.message());
    std::ifstream in{file, std::ios::binary};
    if (!in) return fail(Errc::not_found, "the file cannot be read; check its permissions");
    auto cipher = RecordCipher::for_reading(
        private_pem, read_up_to(in, std::min<std::uint64_t>(size, header_bytes)));
    if (!cipher) return tl::unexpected{cipher.error()};
    return Reader{std::move(in), std::move(*cipher), size};
}

Result<std::optional<std::string>> Reader::next() {
    const auto damaged = [&] {
        return fail(Errc::corrupt, "step " + std::to_string(records_) +
                                       " is damaged; its record begins at byte " +
                                       std::to_string(offset_));
    };
    if (size_ - offset_ < size_bytes) return std::nullopt;
    const std::string sizes = read_up_to(in_, size_bytes);
    storage::ByteReader fields{sizes};
    const std::uint32_t size = fields.u32();
    if (fields.u32() != ~size) return damaged();
    if (size_ - offset_ - size_bytes < size) return std::nullopt;
    std::string record = read_up_to(in_, size);
    if (!cipher_.open(record)) return damaged();
    offset_ += size_bytes + size;
    ++records_;
    return record;
}

}  // namespace drover::io::recording
