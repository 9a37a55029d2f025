// Paper: LaTeX in IEEE's two columns that stays within six pages. It is given piece by piece, the
// most important first; a piece that has no room goes into a supplement with the same sections.
//
// No LaTeX runs here, so heights are estimated, generously: points of one column.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace lockstep::sim {

enum class Section : std::uint8_t {
  abstract,
  introduction,
  architecture,
  algorithms,
  implementation,
  experiments,
  broken,
  conclusions,
  commands,
  scenarios
};

struct PaperPiece {
  std::string latex;
  std::size_t height = 0;
  // Floats of both columns. They end their section: LaTeX keeps floats in order, and begins a page
  // wherever a broad one follows a narrow one.
  std::string broad = {};
};
[[nodiscard]] PaperPiece paragraph_piece(std::string latex);
// Lines of any text, in small typewriter type.
[[nodiscard]] PaperPiece listing_piece(std::string_view heading, std::string_view code);

class Paper {
 public:
  // All texts are LaTeX.
  Paper(std::string title, std::string keywords);

  // Listed wherever a piece that is added afterwards has \cite{KEY}.
  void know_source(const std::string& key, std::string latex) { sources_[key] = std::move(latex); }
  // For a paper of a few broad figures, which leave no gaps beside them.
  void use_sixth_page();
  [[nodiscard]] bool has_room_for(const PaperPiece& piece) const;
  // The pieces of a section stand in the order of their places, and otherwise as they were added.
  void add(Section section, const PaperPiece& piece);
  void add(Section section, const PaperPiece& piece, std::size_t place);
  void add_to_supplement(Section section, const PaperPiece& piece);
  void add_to_supplement(Section section, const PaperPiece& piece, std::size_t place);

  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string supplement() const;
  [[nodiscard]] std::size_t crowded_out() const { return crowded_out_; }

 private:
  using Pieces = std::multimap<std::size_t, PaperPiece>;
  using Sections = std::array<Pieces, static_cast<std::size_t>(Section::scenarios) + 1>;
  [[nodiscard]] static std::string joined(const Pieces& pieces);
  [[nodiscard]] std::size_t height_of(const PaperPiece& piece) const;
  [[nodiscard]] std::string sources_cited(const std::string& latex) const;
  [[nodiscard]] std::string document(const std::string& title, const std::string& body) const;

  std::string title_, keywords_;
  std::map<std::string, std::string> sources_;
  Sections own_, further_;
  std::size_t height_, crowded_out_ = 0, room_;
};

}  // namespace lockstep::sim
