# The mean of a figure at each point of a sweep, with its 95 % interval. Needs no package.
words <- commandArgs(trailingOnly = TRUE)
if (length(words) != 2) stop("say: Rscript means.R FOLDER FIGURE")

# Axes keep names such as faults[0].at, and a digest such as 12e4 stays a text.
runs <- read.csv(file.path(words[1], "runs.csv"), check.names = FALSE, colClasses = c(digest = "character"))
# Lockstep writes an apostrophe before a text that a spreadsheet would evaluate.
unescaped <- function(x) if (is.character(x)) sub("^'(['[:space:]]*[-=+@])", "\\1", x) else x
runs[] <- lapply(runs, unescaped)
names(runs) <- unescaped(names(runs))
if (!is.numeric(runs[[words[2]]])) stop(words[1], ": no numbers in ", words[2], "; name one of ", toString(names(runs)))
point_and_axes <- 2:(match("seed", names(runs)) - 1)

of_point <- function(own) {
  x <- na.omit(own[[words[2]]])
  half <- if (length(x) > 1) qt(0.975, length(x) - 1) * sd(x) / sqrt(length(x)) else NA
  cbind(own[1, point_and_axes, drop = FALSE], n = length(x), mean = mean(x), low = mean(x) - half, high = mean(x) + half)
}
print(do.call(rbind, lapply(split(runs, runs$point), of_point)), row.names = FALSE)
